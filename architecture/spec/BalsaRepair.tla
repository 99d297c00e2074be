----------------------------- MODULE BalsaRepair -----------------------------
(***************************************************************************)
(* Rules 50 and 51: a node whose journal is damaged. It keeps term and     *)
(* vote, loses its whole log, and remembers a floor: where the log ended,  *)
(* or only that it ended in the present term at the latest.                *)
(*                                                                         *)
(* A log is the sequence of its terms. Messages are left out: a vote or an *)
(* append is one step of two nodes, and an acknowledgement stays valid for *)
(* ever, also after the entry is lost. Restore takes any entry that was    *)
(* ever written, which covers whatever a damaged segment or a peer holds.  *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets, TLC

CONSTANTS Nodes, MaxTerm, MaxLength, MaxDamage, Mutant

VARIABLES term, votes, leads, log, floor, acks, written, committed, damage
vars == <<term, votes, leads, log, floor, acks, written, committed, damage>>

Unknown == MaxLength + 1
Symmetric == Permutations(Nodes)

End(l) == IF l = <<>> THEN <<0, 0>> ELSE <<l[Len(l)], Len(l)>>
Reaches(a, b) == a[1] > b[1] \/ (a[1] = b[1] /\ a[2] >= b[2])
IsPrefix(p, l) == Len(p) <= Len(l) /\ SubSeq(l, 1, Len(p)) = p
IsMajority(S) == 2 * Cardinality(S) > Cardinality(Nodes)
Below(n) == ~Reaches(End(log[n]), floor[n])
Promised(n) == IF Below(n) THEN floor[n] ELSE End(log[n])

\* The floor goes once the log has reached it.
SetLog(n, l) ==
    /\ log' = [log EXCEPT ![n] = l]
    /\ floor' = [floor EXCEPT ![n] = IF Reaches(End(l), @) THEN <<0, 0>> ELSE @]

Init ==
    /\ term = [n \in Nodes |-> 0]
    /\ votes = [n \in Nodes |-> FALSE]
    /\ leads = [n \in Nodes |-> FALSE]
    /\ log = [n \in Nodes |-> <<>>]
    /\ floor = [n \in Nodes |-> <<0, 0>>]
    /\ acks = [n \in Nodes |-> [t \in 1..MaxTerm |-> 0]]
    /\ written = {}
    /\ committed = {}
    /\ damage = 0

Grants(v, c, t) ==
    /\ term[v] < t \/ (term[v] = t /\ ~votes[v])
    /\ v = c \/ Reaches(End(log[c]), IF Mutant = "floor ignored in votes" THEN End(log[v]) ELSE Promised(v))

\* The leader opens its term with an entry.
Elect(c, t, Q) ==
    /\ c \in Q /\ IsMajority(Q) /\ Len(log[c]) < MaxLength
    /\ ~Below(c) \/ Mutant = "campaigns below the floor"
    /\ \A v \in Q : Grants(v, c, t)
    /\ term' = [n \in Nodes |-> IF n \in Q THEN t ELSE term[n]]
    /\ votes' = [n \in Nodes |-> n \in Q \/ votes[n]]
    /\ leads' = [n \in Nodes |-> n = c \/ (n \notin Q /\ leads[n])]
    /\ SetLog(c, Append(log[c], t))
    /\ written' = written \cup {log'[c]}
    /\ UNCHANGED <<acks, committed, damage>>

Propose(l) ==
    /\ leads[l] /\ Len(log[l]) < MaxLength
    /\ SetLog(l, Append(log[l], term[l]))
    /\ written' = written \cup {log'[l]}
    /\ UNCHANGED <<term, votes, leads, acks, committed, damage>>

Replicate(l, f, i) ==
    /\ leads[l] /\ f # l /\ term[f] <= term[l] /\ i <= Len(log[l])
    /\ LET p == SubSeq(log[l], 1, i) IN SetLog(f, IF IsPrefix(p, log[f]) THEN log[f] ELSE p)
    /\ term' = [term EXCEPT ![f] = term[l]]
    /\ votes' = [votes EXCEPT ![f] = @ /\ term[f] = term[l]]
    /\ leads' = [leads EXCEPT ![f] = FALSE]
    /\ acks' = [acks EXCEPT ![f][term[l]] = IF log[l][i] = term[l] /\ i > @ THEN i ELSE @]
    /\ UNCHANGED <<written, committed, damage>>

Commit(l, i) ==
    /\ leads[l] /\ i <= Len(log[l]) /\ log[l][i] = term[l]
    /\ IsMajority({n \in Nodes : n = l \/ acks[n][term[l]] >= i})
    /\ committed' = committed \cup {SubSeq(log[l], 1, i)}
    /\ UNCHANGED <<term, votes, leads, log, floor, acks, written, damage>>

\* A damaged end may have held more than the last intact record shows.
Damage(n, isEndLost) ==
    /\ damage < MaxDamage /\ term[n] > 0
    /\ LET lost == IF Mutant = "lost end trusted"
                   THEN End(SubSeq(log[n], 1, Len(log[n]) - 1))
                   ELSE <<term[n], Unknown>>
       IN floor' = [floor EXCEPT ![n] = IF isEndLost THEN lost ELSE Promised(n)]
    /\ log' = [log EXCEPT ![n] = <<>>]
    /\ leads' = [leads EXCEPT ![n] = FALSE]
    /\ votes' = [votes EXCEPT ![n] = @ /\ Mutant # "vote kept once"]
    /\ damage' = damage + 1
    /\ UNCHANGED <<term, acks, written, committed>>

\* The last entry of w goes after the entry that precedes it in w, in place of what conflicts with it.
Restore(n, w) ==
    /\ Below(n) /\ w[Len(w)] <= term[n] /\ ~IsPrefix(w, log[n]) /\ Len(w) <= Len(log[n]) + 1
    /\ LET before == SubSeq(log[n], 1, Len(w) - 1) IN
        /\ End(before) = End(SubSeq(w, 1, Len(w) - 1)) \/ Mutant = "restored without its predecessor"
        /\ SetLog(n, Append(before, w[Len(w)]))
    /\ UNCHANGED <<term, votes, leads, acks, written, committed, damage>>

\* A leader only appends, so nobody had more of its term than it has now.
LowerFloor(n, l) ==
    /\ Below(n) /\ l # n /\ term[l] = floor[n][1]
    /\ leads[l] \/ Mutant = "floor lowered by a follower"
    /\ ~Reaches(End(log[l]), floor[n])
    /\ floor' = [floor EXCEPT ![n] = IF Reaches(End(log[n]), End(log[l])) THEN <<0, 0>> ELSE End(log[l])]
    /\ UNCHANGED <<term, votes, leads, log, acks, written, committed, damage>>

Next ==
    \E n \in Nodes :
        \/ \E t \in 1..MaxTerm, Q \in SUBSET Nodes : Elect(n, t, Q)
        \/ Propose(n)
        \/ \E i \in 1..MaxLength : Commit(n, i) \/ \E f \in Nodes : Replicate(n, f, i)
        \/ \E isEndLost \in BOOLEAN : Damage(n, isEndLost)
        \/ \E w \in written : Restore(n, w)
        \/ \E l \in Nodes : LowerFloor(n, l)

ElectionSafety == \A a, b \in Nodes : leads[a] /\ leads[b] /\ term[a] = term[b] => a = b

\* Every log is one that a leader had.
LogMatching == \A n \in Nodes : log[n] = <<>> \/ log[n] \in written

LeaderCompleteness ==
    \A c \in committed, l \in Nodes : leads[l] /\ term[l] >= End(c)[1] => IsPrefix(c, log[l])

CommittedAgree == \A a, b \in committed : IsPrefix(a, b) \/ IsPrefix(b, a)
=============================================================================
