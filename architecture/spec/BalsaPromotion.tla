--------------------------- MODULE BalsaPromotion ---------------------------
(***************************************************************************)
(* Rule 82: a client across the promotion of a learner. Raft is reduced to *)
(* one log, of which an election drops any uncommitted end. The learner    *)
(* has that log as it was at any earlier time, and a promotion commits all *)
(* of it. The client has one command in flight.                            *)
(*                                                                         *)
(* An entry with the command End ends a session. It also stands for the    *)
(* end of a chain: either makes the client give its command a new number.  *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS Commands, MaxTerm, MaxLength, Mutant

VARIABLES log, commit, term,
          copy,     \* the learner's log
          phase,    \* "first", then "promoted", and "known" once the client has asked the new leader
          session, call, outcomes,
          seen,     \* the entry of the newest result
          isTold

cluster == <<log, commit, term, copy>>
client == <<session, call, outcomes, seen, isTold>>

End == 0
Nowhere == [index |-> 0, term |-> 0]
NewCall == [at |-> Nowhere, isInDoubt |-> FALSE, wasSuperseded |-> FALSE, hasVoidEntries |-> FALSE]

Init ==
    /\ log = <<>> /\ commit = 0 /\ term = 1 /\ copy = <<>> /\ phase = "first"
    /\ session = 1 /\ call = NewCall /\ outcomes = <<>> /\ seen = Nowhere /\ isTold = FALSE

Follows(i, command) == \E j \in 1..(i - 1) : log[j].session = log[i].session /\ log[j].command = command
Applications(command) == {i \in 1..commit : log[i].command = command /\ ~Follows(i, command) /\ ~Follows(i, End)}

Add(command) == Len(log) < MaxLength /\ log' = Append(log, [term |-> term, session |-> session, command |-> command])

EndSession == Add(End) /\ UNCHANGED <<commit, term, copy, phase, client>>
Commit == commit < Len(log) /\ commit' = commit + 1 /\ UNCHANGED <<log, term, copy, phase, client>>
Replicate == phase = "first" /\ copy' = log /\ UNCHANGED <<log, commit, term, phase, client>>

Elect ==
    /\ term < MaxTerm /\ term' = term + 1
    /\ \E length \in commit..Len(log) : log' = SubSeq(log, 1, length)
    /\ UNCHANGED <<commit, copy, phase, client>>

Promote ==
    /\ phase = "first" /\ phase' = "promoted"
    /\ log' = copy /\ commit' = Len(copy) /\ term' = MaxTerm + 1 /\ copy' = <<>>
    /\ UNCHANGED client

Finish(outcome) == outcomes' = Append(outcomes, outcome) /\ call' = NewCall
Retry(marked) == call' = [marked EXCEPT !.at = Nowhere] /\ UNCHANGED outcomes

Send ==
    /\ phase # "promoted" /\ call.at = Nowhere /\ Len(outcomes) < Commands
    /\ Add(Len(outcomes) + 1) /\ call' = [call EXCEPT !.at = [index |-> Len(log'), term |-> term]]
    /\ UNCHANGED <<commit, term, copy, phase, session, outcomes, seen, isTold>>

LoseReply ==
    /\ call.at # Nowhere /\ Retry([call EXCEPT !.isInDoubt = TRUE])
    /\ UNCHANGED <<cluster, phase, session, seen, isTold>>

\* A client that is in doubt gets a new number only once it knows that the old one was not applied.
Renumber ==
    /\ session' = session + 1
    /\ IF call.isInDoubt /\ Applications(Len(outcomes) + 1) # {}
       THEN Finish("unknown")
       ELSE Retry([NewCall EXCEPT !.hasVoidEntries = call.hasVoidEntries \/ call.wasSuperseded \/ call.isInDoubt])

Reply ==
    /\ phase # "promoted" /\ call.at.index \in 1..commit
    /\ IF log[call.at.index].term # call.at.term
       THEN Retry([call EXCEPT !.wasSuperseded = TRUE]) /\ UNCHANGED <<session, seen>>
       ELSE IF Follows(call.at.index, End)
       THEN Renumber /\ UNCHANGED seen
       ELSE Finish("applied") /\ seen' = call.at /\ UNCHANGED session
    /\ UNCHANGED <<cluster, phase, isTold>>

\* A query or a message.
See ==
    /\ phase = "first" /\ commit > 0 /\ seen' = [index |-> commit, term |-> log[commit].term]
    /\ UNCHANGED <<cluster, phase, session, call, outcomes, isTold>>

AskNewLeader ==
    LET isLost == /\ seen # Nowhere
                  /\ IF seen.index > Len(log) THEN TRUE
                     ELSE log[seen.index].term # seen.term /\ Mutant # "loss judged by the index"
        isInDoubt == call.isInDoubt \/ call.at # Nowhere \/ (call.wasSuperseded /\ Mutant # "superseded is certain")
        isGivenUp == call.hasVoidEntries /\ Mutant # "renumbered is sent again"
    IN  /\ phase = "promoted" /\ phase' = "known" /\ isTold' = isLost
        /\ session' = IF isLost \/ isGivenUp THEN session + 1 ELSE session
        /\ IF isGivenUp \/ (isLost /\ isInDoubt) THEN Finish("unknown") ELSE Retry([call EXCEPT !.isInDoubt = isInDoubt])
        /\ UNCHANGED <<cluster, seen>>

Next == EndSession \/ Commit \/ Replicate \/ Elect \/ Promote \/ Send \/ LoseReply \/ Reply \/ See \/ AskNewLeader

AtMostOnce == \A command \in 1..Commands : \A i, j \in Applications(command) : i = j

LossIsReported ==
    (phase # "promoted" /\ ~isTold) => \A command \in DOMAIN outcomes : outcomes[command] = "applied" => Applications(command) # {}
=============================================================================
