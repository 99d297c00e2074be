--------------------------- MODULE BalsaHostRepair ---------------------------
(***************************************************************************)
(* Rule 65: what a host knows about its groups after it has lost any set   *)
(* of blocks of their shared journal. BalsaRepair assumes that a damaged   *)
(* node keeps its vote, and that its floor is the exact end of its log or  *)
(* unknown. This module shows both for every group of a host.              *)
(*                                                                         *)
(* A vote and a log end are version numbers, which each change increments. *)
(* Every block is durable: a crash only removes writes that were never     *)
(* reported. The invariants quantify over the lost blocks.                 *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS Groups, MaxBlocks, Mutant

VARIABLES blocks, copy, reported
vars == <<blocks, copy, reported>>

Max(S) == CHOOSE x \in S \cup {0} : \A y \in S : y <= x
All == 1..Len(blocks)
Writes(kind, g, S) == {b \in S : blocks[b].kind = kind /\ g \in blocks[b].groups}
\* The version after block b.
VoteAt(g, b) == Cardinality(Writes("vote", g, 1..b))
EndAt(g, b) == Cardinality(Writes("log", g, 1..b))

Init == blocks = <<>> /\ copy = 0 /\ reported = [g \in Groups |-> 0]

Add(kind, groups, from, needs) ==
    /\ Len(blocks) < MaxBlocks
    /\ blocks' = Append(blocks, [kind |-> kind, groups |-> groups, from |-> from, needs |-> needs])
    /\ UNCHANGED <<copy, reported>>

\* Lists the end of each log that has changed since block `from`, unless a block from `needs` on states it.
Summarize(from, needs) ==
    Add("ends", {g \in Groups : Max(Writes("log", g, All)) \in from..(needs - 1)}, from, needs)

\* The second copy has every vote and log end as of one block.
Copy == copy' = Len(blocks) /\ UNCHANGED <<blocks, reported>>

Report ==
    /\ reported' = [g \in Groups |-> VoteAt(g, IF Mutant = "vote reported before its copy" THEN Len(blocks) ELSE copy)]
    /\ UNCHANGED <<blocks, copy>>

Next ==
    \/ \E g \in Groups, kind \in {"vote", "log"} : Add(kind, {g}, 0, 0)
    \/ \E from \in All : \E needs \in (from + 1)..(Len(blocks) + 1) : Summarize(from, needs)
    \/ Copy
    \/ Report

Explains(s, b, lost) ==
    /\ blocks[s].kind = "ends" /\ b \in blocks[s].from..s
    /\ lost \cap (blocks[s].needs..s) = {} \/ Mutant = "incomplete summary trusted"

Unexplained(lost) == {b \in lost : ~\E s \in All \ lost : Explains(s, b, lost)}

\* The last block as of which the end of a log is stated.
Stated(g, lost) == Max({copy} \cup Writes("log", g, All \ lost) \cup Writes("ends", g, All \ lost))

IsEndKnown(g, lost) == Stated(g, lost) >= Max(Unexplained(lost)) \/ Mutant = "silent group taken as intact"

VoteKept ==
    \A lost \in SUBSET All, g \in Groups :
        VoteAt(g, Max({copy} \cup Writes("vote", g, All \ lost))) >= reported[g]

KnownEndIsExact ==
    \A lost \in SUBSET All, g \in Groups :
        IsEndKnown(g, lost) => EndAt(g, Stated(g, lost)) = EndAt(g, Len(blocks))

\* After a clean shutdown no damage hides an end.
CopyStatesAllEnds == copy = Len(blocks) => \A lost \in SUBSET All, g \in Groups : IsEndKnown(g, lost)
=============================================================================
