----------------------------- MODULE BalsaOrder -----------------------------
(***************************************************************************)
(* Rules 60 and 61: a session's batches are applied in the order of their  *)
(* calls, and those of a stream without a gap. Raft is left out: the next  *)
(* committed entry may be any request that a leader did not refuse,        *)
(* however late and however often. The leader's own check is left out too, *)
(* so safety does not depend on it. Batches are called in the order 1, 2,  *)
(* and so on, and each takes one number. The sender may give up any batch  *)
(* at any time.                                                            *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS Count,     \* of batches
          Stream,    \* the batches that belong to the stream
          Rejected,  \* those of them in which the state machine rejects a command (Rule 72)
          MaxNumber, Mutant

Batch == 1..Count

VARIABLES next,     \* replica: no lower number is applied any more
          hasChain, \* replica: whether the number before next was applied
          applied,  \* replica: the requests that it applied, in order
          outcome,  \* sender: batch -> "open", "applied", "rejected", "never" or "unknown"
          number,   \* sender: batch -> its number in the chain, or 0
          first,    \* sender: the number that began the chain
          fresh,    \* sender: the next unused number
          mayJoin,  \* sender: whether fresh continues the chain
          requests  \* all that may be in a log

replica == <<next, hasChain, applied>>
sender == <<outcome, number, first, fresh, mayJoin>>

Init ==
    /\ next = 0 /\ hasChain = FALSE /\ applied = <<>>
    /\ outcome = [b \in Batch |-> "open"]
    /\ number = [b \in Batch |-> 0]
    /\ first = 0 /\ fresh = 1 /\ mayJoin = FALSE
    /\ requests = {}

Open == {b \in Batch : outcome[b] = "open"}
IsOldest(b) == \A a \in Open : a >= b
IsCancelled(b) == b \in Stream /\ \E a \in Stream : a < b /\ outcome[a] \in {"rejected", "never", "unknown"}
AppliedNumbers == {applied[i].number : i \in DOMAIN applied}
AppliedBatches == {applied[i].batch : i \in DOMAIN applied}

\* Session.advance
Apply(r) ==
    LET isInOrder == r.order = "FIRST" \/ (hasChain /\ r.number = next)
                     \/ (Mutant = "oldest steps over" /\ r.order = "OLDEST")
    IN  /\ r.number \notin AppliedNumbers
        /\ r.number >= next \/ Mutant = "late batch applied"
        /\ isInOrder \/ r.order = "OLDEST"
        /\ next' = r.number + 1
        /\ hasChain' = IF isInOrder THEN r.batch \notin Rejected \/ Mutant = "chain survives a rejection"
                       ELSE Mutant = "ended chain goes on"
        /\ applied' = IF isInOrder THEN Append(applied, [batch |-> r.batch, number |-> r.number]) ELSE applied
        /\ UNCHANGED <<sender, requests>>

\* CommandLane.admit
Admit(b) ==
    /\ number[b] = 0 /\ fresh <= MaxNumber
    /\ \A a \in Open : a < b => number[a] # 0
    /\ ~IsCancelled(b) \/ Mutant = "cancelled batch sent"
    /\ IsOldest(b) \/ mayJoin
    /\ number' = [number EXCEPT ![b] = fresh]
    /\ first' = IF IsOldest(b) THEN fresh ELSE first
    /\ fresh' = fresh + 1 /\ mayJoin' = TRUE
    /\ UNCHANGED <<replica, outcome, requests>>

RequestOf(b) ==
    [batch |-> b, number |-> number[b],
     order |-> IF number[b] = first THEN "FIRST" ELSE IF IsOldest(b) THEN "OLDEST" ELSE "NEXT"]

Send(b) == number[b] # 0 /\ requests' = requests \cup {RequestOf(b)} /\ UNCHANGED <<replica, sender>>

\* CommandLane.onNeverApplied
VoidFrom(b) == number' = [a \in Batch |-> IF a >= b THEN 0 ELSE number[a]] /\ mayJoin' = FALSE

End(b, how) ==
    /\ outcome' = [outcome EXCEPT ![b] = how]
    /\ IF how \in {"never", "rejected"} /\ number[b] # 0
       THEN VoidFrom(b)
       ELSE number' = [number EXCEPT ![b] = 0] /\ UNCHANGED mayJoin
    /\ UNCHANGED <<replica, first, fresh, requests>>

HearApplied(b) == number[b] \in AppliedNumbers /\ End(b, IF b \in Rejected THEN "rejected" ELSE "applied")

GiveUp(b) == End(b, IF \E r \in requests : r.number = number[b] THEN "unknown" ELSE "never")

\* Only the refusal of a FIRST or an OLDEST is final. The replica has passed its number by then.
HearOutOfOrder(b) ==
    /\ RequestOf(b) \in requests /\ number[b] \notin AppliedNumbers
    /\ IF RequestOf(b).order = "NEXT" THEN Mutant = "any refusal is final" /\ number[b] # next ELSE number[b] < next
    /\ VoidFrom(b)
    /\ UNCHANGED <<replica, outcome, first, fresh, requests>>

Next ==
    \/ \E r \in requests : Apply(r)
    \/ \E b \in Open : Admit(b) \/ Send(b) \/ HearApplied(b) \/ GiveUp(b) \/ HearOutOfOrder(b)

\* Also: a batch that got new numbers is applied at most once.
InOrder == \A i, k \in DOMAIN applied : i < k => applied[i].batch < applied[k].batch

Prefix == \A a, b \in Stream : a < b /\ b \in AppliedBatches => a \in AppliedBatches \ Rejected

ToldTruth == \A b \in Batch : outcome[b] = "never" => b \notin AppliedBatches
=============================================================================
