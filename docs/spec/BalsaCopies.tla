----------------------------- MODULE BalsaCopies -----------------------------
(* Rule 53: a copied state votes as its source until it is confirmed.         *)
(* One fault strikes one replica, and spreads with its snapshots. A state is  *)
(* only right or wrong, and a comparison always shows a difference.           *)
(* With NeedsWitness, only a snapshot that a second source has computed       *)
(* replaces a replica's own state.                                            *)
EXTENDS Naturals, FiniteSets, TLC

CONSTANTS Nodes, Unknown, MaxInstalls, NeedsWitness, Mutant

VARIABLES wrong,    \* whether a replica's state has the fault
          source,   \* the member that it counts as
          stored,   \* its newest snapshot, and whether the notes "confirmed" and "witnessed" name it
          matched,  \* the members whose state has matched its own, each with its source then
          reached,  \* history: the replicas that have had the fault
          replaced, \* history: whether the fault has replaced a state that never had it
          installs

Symmetric == Permutations(Nodes)
IsMajority(sources) == 2 * Cardinality(sources \cap Nodes) > Cardinality(Nodes)
Snapshot(isWrong, author) == [wrong |-> isWrong, author |-> author, confirmed |-> FALSE, witnessed |-> FALSE]

Init == /\ wrong = [n \in Nodes |-> FALSE]
        /\ source = [n \in Nodes |-> n]
        /\ stored = [n \in Nodes |-> Snapshot(FALSE, n)]
        /\ matched = [n \in Nodes |-> {}]
        /\ reached = {}
        /\ replaced = FALSE
        /\ installs = 0

Diverge(n) ==
    /\ reached = {}
    /\ reached' = {n}
    /\ wrong' = [wrong EXCEPT ![n] = TRUE]
    /\ UNCHANGED <<source, stored, matched, replaced, installs>>

Author(n) == CASE source[n] = n \/ Mutant = "copy names itself" -> n
               [] source[n] # n /\ Mutant = "copy names its source" -> source[n]
               [] OTHER -> Unknown

TakeSnapshot(n) ==
    /\ stored' = [stored EXCEPT ![n] = Snapshot(wrong[n], Author(n))]
    /\ UNCHANGED <<wrong, source, matched, reached, replaced, installs>>

(* A later check than the snapshot shows the same state on another source.    *)
Witness(n, m) ==
    /\ NeedsWitness
    /\ wrong[n] = wrong[m]
    /\ \/ source[n] # source[m] /\ {source[n], source[m]} \subseteq Nodes
       \/ Mutant = "copy is a witness"
    /\ stored' = [stored EXCEPT ![n].witnessed = TRUE]
    /\ UNCHANGED <<wrong, source, matched, reached, replaced, installs>>

(* A replica that is new, has lost its state or is fenced has none of its     *)
(* own. One that is behind the log has.                                       *)
Install(n, m, hasOwnState) ==
    /\ installs < MaxInstalls
    /\ hasOwnState => NeedsWitness /\ (stored[m].witnessed \/ Mutant = "no witness")
    /\ replaced' = (replaced \/ (hasOwnState /\ stored[m].wrong /\ n \notin reached))
    /\ installs' = installs + 1
    /\ stored' = [stored EXCEPT ![n] = [stored[m] EXCEPT !.confirmed = FALSE]]
    /\ wrong' = [wrong EXCEPT ![n] = stored[m].wrong]
    /\ source' = [source EXCEPT ![n] = stored[m].author]
    /\ matched' = IF Mutant = "matches kept" THEN matched ELSE [matched EXCEPT ![n] = {}]
    /\ reached' = IF stored[m].wrong THEN reached \cup {n} ELSE reached

Restart(n) ==
    /\ wrong' = [wrong EXCEPT ![n] = stored[n].wrong]
    /\ source' = [source EXCEPT ![n] = IF stored[n].confirmed \/ Mutant = "restart confirms" THEN n ELSE stored[n].author]
    /\ matched' = [matched EXCEPT ![n] = {}]
    /\ UNCHANGED <<stored, reached, replaced, installs>>

Match(n, m) ==
    /\ source[n] # n
    /\ wrong[n] = wrong[m]
    /\ matched' = [matched EXCEPT ![n] = {w \in @ : w[1] # m} \cup {<<m, source[m]>>}]
    /\ UNCHANGED <<wrong, source, stored, reached, replaced, installs>>

(* Any time after the matches, so both sides may have changed since.          *)
Confirm(n) ==
    LET members == {n} \cup {w[1] : w \in matched[n]}
        sources == {source[n]} \cup {w[2] : w \in matched[n]}
    IN /\ source[n] # n
       /\ members = Nodes \/ IsMajority(IF Mutant = "source confirms" THEN members ELSE sources)
       /\ source' = [source EXCEPT ![n] = n]
       /\ matched' = [matched EXCEPT ![n] = {}]
       /\ \E isDurable \in BOOLEAN : stored' = [stored EXCEPT ![n].confirmed = isDurable]
       /\ UNCHANGED <<wrong, reached, replaced, installs>>

Next == \E n \in Nodes :
    \/ Diverge(n) \/ TakeSnapshot(n) \/ Restart(n) \/ Confirm(n)
    \/ \E m \in Nodes \ {n} : Match(n, m) \/ Witness(n, m) \/ \E hasOwnState \in BOOLEAN : Install(n, m, hasOwnState)

IsOutvoted(n) == IsMajority({source[m] : m \in {other \in Nodes : wrong[other] # wrong[n]}})

(* Once every replica has had the fault, no comparison can show it.           *)
RightNotOutvoted == reached # Nodes => \A n \in Nodes : IsOutvoted(n) => wrong[n]

OwnStateKept == ~replaced
=============================================================================
