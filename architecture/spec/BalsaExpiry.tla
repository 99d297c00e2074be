----------------------------- MODULE BalsaExpiry -----------------------------
(***************************************************************************)
(* Rule 77: when the leader may end a session. Raft is reduced to one log, *)
(* of which an election drops any uncommitted end. Entries are applied as  *)
(* they commit. The leader's clock may stand still, as in a pause.         *)
(*                                                                         *)
(* active and logged are replicated: the index of the session's last       *)
(* activity, and the silence since then that leaders have logged. counted  *)
(* is the silence by the present leader's clock.                           *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS Timeout, MaxTime, MaxTerm, MaxLength, Mutant

VARIABLES now, term, log, applied, inherited, active, logged, counted, endedAfter

Init ==
    /\ now = 0 /\ term = 1 /\ log = <<>> /\ applied = 0 /\ inherited = 0
    /\ active = 0 /\ logged = 0 /\ counted = 0 /\ endedAfter = -1

HasDeadlines == applied >= inherited

Tick ==
    /\ now < MaxTime /\ now' = now + 1
    /\ counted' \in IF HasDeadlines THEN {counted, counted + 1} ELSE {counted}
    /\ UNCHANGED <<term, log, applied, inherited, active, logged, endedAfter>>

Add(isKeepAlive) ==
    /\ Len(log) < MaxLength
    /\ (isKeepAlive \/ (HasDeadlines /\ counted > logged))
    /\ log' = Append(log, [isKeepAlive |-> isKeepAlive, at |-> now, seen |-> active, silence |-> counted])
    /\ UNCHANGED <<now, term, applied, inherited, active, logged, counted, endedAfter>>

Elect ==
    /\ term < MaxTerm /\ term' = term + 1
    /\ inherited' \in applied..Len(log) /\ log' = SubSeq(log, 1, inherited')
    /\ counted' = logged
    /\ UNCHANGED <<now, applied, active, logged, endedAfter>>

ApplyKeepAlive ==
    /\ active' = applied + 1 /\ counted' = 0
    /\ logged' = IF Mutant = "silence outlasts a keep-alive" THEN logged ELSE 0
    /\ UNCHANGED endedAfter

ApplyExpiry(entry) ==
    /\ IF entry.seen = active \/ Mutant = "keep-alive in the log loses"
       THEN /\ logged' = entry.silence
            /\ endedAfter' = IF entry.silence < Timeout THEN -1 ELSE entry.at - (IF active = 0 THEN 0 ELSE log[active].at)
       ELSE UNCHANGED <<logged, endedAfter>>
    /\ counted' = IF HasDeadlines THEN counted ELSE logged'
    /\ UNCHANGED active

Apply ==
    /\ applied < Len(log) /\ applied' = applied + 1
    /\ IF log[applied + 1].isKeepAlive THEN ApplyKeepAlive ELSE ApplyExpiry(log[applied + 1])
    /\ UNCHANGED <<now, term, log, inherited>>

Next == endedAfter = -1 /\ (Tick \/ Add(TRUE) \/ Add(FALSE) \/ Elect \/ Apply)

LastsItsTimeout == endedAfter = -1 \/ endedAfter >= Timeout
=============================================================================
