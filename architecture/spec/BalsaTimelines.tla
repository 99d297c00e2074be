--------------------------- MODULE BalsaTimelines ---------------------------
(***************************************************************************)
(* Rules 83 to 85: the comparison of histories, as in Timeline.java. Any   *)
(* history may be recovered at any time, also from an old copy, by this    *)
(* release or, until it has a fork, by one that records none. A member may *)
(* not have learned the forks of its history. The invariants compare what  *)
(* members conclude from forks and terms with the true tree of histories.  *)
(*                                                                         *)
(* Jump stands for the million terms by which a recovery advances, and     *)
(* recoveries are so far apart that their clocks differ by more than that. *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS MaxHistories, Mutant

VARIABLE histories  \* the first is the bootstrap

Jump == 2
Clock == 10 * Len(histories)
Ids == 1..Len(histories)

Init == histories = <<[parent |-> 0, kind |-> "bootstrap", wasAbsent |-> FALSE, origin |-> 1, forks |-> <<>>, term |-> 1]>>

\* One election may have followed the last entry of a survivor, and the clock or the tokens give the first term.
\* A survivor that was absent has the fork of its history, and no entry from a leader of it.
Recover(p, kind, isAlone, elections, wasAbsent) ==
    LET old == histories[p]
        name == Len(histories) + 1
        kept == IF wasAbsent /\ Mutant = "unfollowed fork dropped" THEN SubSeq(old.forks, 1, Len(old.forks) - 1) ELSE old.forks
        fork == [name |-> name, lastTerm |-> IF wasAbsent THEN old.forks[Len(old.forks)].lastTerm ELSE old.term,
                 firstTerm |-> IF isAlone THEN Clock ELSE old.term + elections + Jump,
                 replaces |-> kind = "replace"]
    IN histories' = Append(histories,
           [parent |-> p, kind |-> kind, wasAbsent |-> wasAbsent,
            origin |-> IF kind = "drill" THEN name ELSE old.origin,
            forks |-> IF kind = "earlier release" THEN old.forks ELSE Append(kept, fork),
            term |-> Clock])

Next ==
    /\ Len(histories) < MaxHistories
    /\ \E p \in Ids, kind \in {"replace", "unconfirmed", "drill", "earlier release"}, isAlone, wasAbsent \in BOOLEAN, elections \in 0..1 :
           /\ wasAbsent => kind = "replace" /\ histories[p].kind = "replace"
           \* A node that has a fork goes by its name, so it would overlook a later recovery by a release that records none.
           /\ kind = "earlier release" => histories[p].forks = <<>>
           /\ Recover(p, kind, isAlone, elections, wasAbsent)

View(h, forks, elections) == [origin |-> histories[h].origin, forks |-> forks, term |-> histories[h].term + elections]
Informed(h) == {View(h, histories[h].forks, e) : e \in 0..1}
Members(h) == Informed(h) \cup {View(h, <<>>, e) : e \in 0..1}

Name(v) == IF v.forks = <<>> THEN 0 ELSE v.forks[Len(v.forks)].name
After(v, name) == {i \in 1..Len(v.forks) : name = IF i = 1 THEN 0 ELSE v.forks[i - 1].name}
IsJump(earlier, later) == later >= earlier + Jump
ByTerms(a, b) == IF IsJump(a, b) THEN "older" ELSE IF IsJump(b, a) THEN "newer" ELSE "same"

WithDescendant(a, next, term) ==
    IF a.forks # <<>> \/ Mutant = "forks alone decide" THEN "older"
    ELSE IF a.term < next.firstTerm THEN IF IsJump(next.lastTerm, a.term) THEN "unrelated" ELSE "older"
    ELSE IF ByTerms(a.term, term) = "same" THEN "same" ELSE "unrelated"

Reverse(order) == IF order = "older" THEN "newer" ELSE IF order = "newer" THEN "older" ELSE order
NextFork(b, a) == CHOOSE i \in After(b, Name(a)) : TRUE

Compare(a, b) ==
    IF a.origin # b.origin THEN "unrelated"
    ELSE IF Name(a) = Name(b) THEN IF a.forks = <<>> THEN ByTerms(a.term, b.term) ELSE "same"
    ELSE IF After(b, Name(a)) # {} THEN WithDescendant(a, b.forks[NextFork(b, a)], b.term)
    ELSE IF After(a, Name(b)) # {} THEN Reverse(WithDescendant(b, a.forks[NextFork(a, b)], a.term))
    ELSE "unrelated"

IsReplacedBy(a, b) ==
    /\ After(b, Name(a)) # {}
    /\ Compare(a, b) = "older"
    /\ a.forks # <<>> \/ Mutant = "unnamed recovery overlooked" \/ ~IsJump(a.term, b.forks[NextFork(b, a)].lastTerm)
    /\ \A i \in NextFork(b, a)..Len(b.forks) :
           b.forks[i].replaces \/ (Mutant = "last recovery decides" /\ i < Len(b.forks))

RECURSIVE Replaces(_, _)
Replaces(new, old) ==
    /\ histories[new].kind = "replace"
    /\ histories[new].parent = old \/ Replaces(histories[new].parent, old)

RECURSIVE Inherits(_, _)
Inherits(new, old) == new # 0 /\ (Replaces(new, old) \/ Inherits(histories[new].parent, old))

\* A member stops only if recoveries that were all meant to have replaced its history, and only for a history that descends from them.
OnlyDeliberateStops ==
    \A old, new \in Ids : \A a \in Members(old), b \in Informed(new) : IsReplacedBy(a, b) => Inherits(new, old)

ReplacedStops ==
    \A old, new \in Ids : Replaces(new, old) => \A a \in Informed(old), b \in Informed(new) : IsReplacedBy(a, b)

MembersAgree == \A h \in Ids : \A a, b \in Members(h) : Compare(a, b) = "same"

Antisymmetric == \A g, h \in Ids : \A a \in Members(g), b \in Members(h) : Compare(a, b) = Reverse(Compare(b, a))
=============================================================================
