---------------------------- MODULE BalsaErasure ----------------------------
(***************************************************************************)
(* Rule 68: when a host may erase its replica of a group. The catalogue is *)
(* left out, so the replica may end, start and be queried at any time.     *)
(*                                                                         *)
(* view[t] is what the leader of term t knows of the replica: it is "out", *)
(* it has caught up and is "joining", or it is "in" the configuration.     *)
(* Only the latest leader commits (BalsaMembers), and only it is confirmed *)
(* by a majority (ReadIndex). Answers are delayed for any time.            *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS MaxTerm, MaxQueries, Mutant

VARIABLES term, view, replica, nonce, asking, proofs

Init ==
    /\ term = 1 /\ view = [t \in 1..MaxTerm |-> "in"]
    /\ replica = "running" /\ nonce = 0 /\ asking = FALSE /\ proofs = {}

\* A change that has appended nothing ends with its leader.
Elect ==
    /\ term < MaxTerm /\ term' = term + 1
    /\ view' = [view EXCEPT ![term + 1] = IF view[term] = "in" THEN "in" ELSE "out"]
    /\ UNCHANGED <<replica, nonce, asking, proofs>>

Change(from, to) ==
    /\ view[term] = from
    /\ view' = [view EXCEPT ![term] = to]
    /\ UNCHANGED <<term, replica, nonce, asking, proofs>>

End == replica = "running" /\ replica' = "ended" /\ UNCHANGED <<term, view, nonce, asking, proofs>>

Start == replica # "running" /\ replica' = "running" /\ asking' = FALSE /\ UNCHANGED <<term, view, nonce, proofs>>

Ask ==
    /\ (replica = "ended" \/ Mutant = "asked while running")
    /\ nonce < MaxQueries /\ nonce' = nonce + 1 /\ asking' = TRUE
    /\ UNCHANGED <<term, view, replica, proofs>>

Answer(t, n) ==
    /\ (t = term \/ Mutant = "deposed leader answers")
    /\ (view[t] = "out" \/ (view[t] = "joining" /\ Mutant = "joining member excluded"))
    /\ proofs' = proofs \cup {n}
    /\ UNCHANGED <<term, view, replica, nonce, asking>>

Erase ==
    /\ replica = "ended" /\ asking /\ nonce \in proofs
    /\ replica' = "erased"
    /\ UNCHANGED <<term, view, nonce, asking, proofs>>

Next ==
    \/ Elect
    \/ (replica = "running" /\ Change("out", "joining"))
    \/ Change("joining", "in")
    \/ Change("joining", "out")
    \/ Change("in", "out")
    \/ End
    \/ Start
    \/ Ask
    \/ Erase
    \/ \E t \in 1..term, n \in 1..nonce : Answer(t, n)

NoVoterErased == replica = "erased" => view[term] # "in"
=============================================================================
