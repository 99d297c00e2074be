---------------------------- MODULE BalsaBatches ----------------------------
(***************************************************************************)
(* Rules 29 and 38: the commands of a batch take effect once. Raft is left *)
(* out: a step of the replica is the next committed entry, which may be    *)
(* any request that was ever sent, however late and however often. One     *)
(* session has the batches in Batches, each a set of command numbers. Its  *)
(* sender may retry a batch, split it into single commands, or give it up  *)
(* and ask what became of each command.                                    *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Batches, Mutant

Numbers == UNION Batches

VARIABLES status,    \* replica: number -> "new", "kept", "refused" or "released"
          applied,   \* history: number -> how often the state machine got it
          isPartial, \* history: whether an entry had some of its commands applied, and others not
          mode,      \* sender: batch -> "unsent", "whole", "split" or "doubted"
          told,      \* sender: number -> "open", "applied" or "never"
          requests   \* all that were ever sent

vars == <<status, applied, isPartial, mode, told, requests>>

Init ==
    /\ status = [n \in Numbers |-> "new"]
    /\ applied = [n \in Numbers |-> 0]
    /\ isPartial = FALSE
    /\ mode = [b \in Batches |-> "unsent"]
    /\ told = [n \in Numbers |-> "open"]
    /\ requests = {}

Open(b) == {n \in b : told[n] = "open"}
Min(S) == CHOOSE x \in S : \A y \in S : x <= y
BatchOf(n) == CHOOSE b \in Batches : n \in b

\* A request names the lowest number whose outcome the sender does not know. Results below it are released.
Request(kind, numbers) == [kind |-> kind, numbers |-> numbers, lowest |-> Min(Open(Numbers))]

Send(b, to, sent) ==
    /\ Open(b) # {}
    /\ mode' = [mode EXCEPT ![b] = to]
    /\ requests' = requests \cup sent
    /\ UNCHANGED <<status, applied, isPartial, told>>

\* Lane.isSendable: of a batch that is answered in part, only the rest is asked for.
SendWhole(b) == mode[b] \in {"unsent", "whole"} /\ Open(b) = b /\ Send(b, "whole", {Request("batch", b)})
Split(b) == mode[b] # "doubted" /\ Send(b, "split", {Request("single", {n}) : n \in Open(b)})
GiveUp(b) == mode[b] # "unsent" /\ Send(b, "doubted", {[kind |-> "settle", numbers |-> {n}, lowest |-> 0] : n \in Open(b)})

\* An answer is lost, or reaches the sender, perhaps only the results of the first commands. Once a batch is split or given up,
\* answers to its earlier form find nobody. A refusal does not count for a batch that has results.
Answer(r, outcome) ==
    LET now == mode[BatchOf(Min(r.numbers))]
        isAwaited == \/ <<r.kind, now>> \in {<<"batch", "whole">>, <<"single", "split">>, <<"settle", "doubted">>}
                     \/ Mutant = "late refusal believed" /\ now = "split"
        Tell(S) == told' = [n \in Numbers |-> IF n \in Open(S) THEN outcome ELSE told[n]]
    IN  \/ UNCHANGED told
        \/ isAwaited /\ outcome = "applied" /\ \E last \in r.numbers : Tell({n \in r.numbers : n <= last})
        \/ isAwaited /\ outcome = "never" /\ Open(r.numbers) = r.numbers /\ Tell(r.numbers)

ApplyCommands(r) ==
    LET before == [n \in Numbers |-> IF n < r.lowest THEN "released" ELSE status[n]]
        new == {n \in r.numbers : before[n] = "new"}
        fresh == CASE Mutant = "new commands picked out" -> new
                   [] Mutant = "first number decides" -> IF Min(r.numbers) \in new THEN r.numbers ELSE {}
                   [] OTHER -> IF new = r.numbers THEN new ELSE {}
        after == [n \in Numbers |-> IF n \in fresh THEN "kept" ELSE before[n]]
    IN  /\ r.kind # "settle"
        /\ status' = after
        /\ applied' = [n \in Numbers |-> applied[n] + IF n \in fresh THEN 1 ELSE 0]
        /\ isPartial' = (isPartial \/ fresh \notin {{}, r.numbers})
        /\ Answer(r, IF \A n \in r.numbers : after[n] = "kept" THEN "applied" ELSE "never")
        /\ UNCHANGED <<mode, requests>>

Settle(r) ==
    LET n == Min(r.numbers)
    IN  /\ r.kind = "settle" /\ status[n] # "released"
        /\ status' = [status EXCEPT ![n] = IF @ = "new" THEN "refused" ELSE @]
        /\ Answer(r, IF status[n] = "kept" THEN "applied" ELSE "never")
        /\ UNCHANGED <<applied, isPartial, mode, requests>>

Next ==
    \/ \E b \in Batches : SendWhole(b) \/ Split(b) \/ GiveUp(b)
    \/ \E r \in requests : ApplyCommands(r) \/ Settle(r)

AtMostOnce == \A n \in Numbers : applied[n] <= 1
AllOrNothing == ~isPartial
ToldTruth == \A n \in Numbers : (told[n] = "applied" => applied[n] > 0) /\ (told[n] = "never" => applied[n] = 0)
=============================================================================
