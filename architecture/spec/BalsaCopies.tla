----------------------------- MODULE BalsaCopies -----------------------------
(* Rule 53: a copied state votes as its source until it is confirmed.         *)
(* One fault strikes one replica, and spreads with its snapshots. A state is  *)
(* only right or wrong, and a comparison always shows a difference.           *)
(* With NeedsWitness, only a snapshot that a second replica has computed      *)
(* apart from the first replaces a replica's own state.                       *)
EXTENDS Naturals, FiniteSets, TLC

CONSTANTS Nodes, Unknown, MaxInstalls, NeedsWitness, Mutant

VARIABLES wrong,    \* whether a replica's state has the fault
          source,   \* the member that it counts as
          origin,   \* the only other member whose fault its state may have; itself for none
          base,     \* whether the snapshot that it last restored had the fault
          stored,   \* its newest snapshot, and whether the notes "confirmed" and "witnessed" name it
          matched,  \* the members whose state has matched its own, each with its source and state then
          reached,  \* history: the replicas that have had the fault
          replaced, \* history: whether the fault has replaced a state that never had it
          installs

Symmetric == Permutations(Nodes)
IsMajority(sources) == 2 * Cardinality(sources \cap Nodes) > Cardinality(Nodes)
Snapshot(isWrong, author, from) == [wrong |-> isWrong, author |-> author, origin |-> from, confirmed |-> FALSE, witnessed |-> FALSE]

(* A model without witnesses leaves their variables constant.                 *)
IfWitnesses(value) == IF NeedsWitness THEN value ELSE Unknown

Init == /\ wrong = [n \in Nodes |-> FALSE]
        /\ source = [n \in Nodes |-> n]
        /\ origin = [n \in Nodes |-> IfWitnesses(n)]
        /\ base = [n \in Nodes |-> FALSE]
        /\ stored = [n \in Nodes |-> Snapshot(FALSE, n, IfWitnesses(n))]
        /\ matched = [n \in Nodes |-> {}]
        /\ reached = {}
        /\ replaced = FALSE
        /\ installs = 0

Diverge(n) ==
    /\ reached = {}
    /\ reached' = {n}
    /\ wrong' = [wrong EXCEPT ![n] = TRUE]
    /\ UNCHANGED <<source, origin, base, stored, matched, replaced, installs>>

Author(n) == CASE source[n] = n \/ Mutant = "copy names itself" -> n
               [] source[n] # n /\ Mutant = "copy names its source" -> source[n]
               [] OTHER -> Unknown

TakeSnapshot(n) ==
    /\ stored' = [stored EXCEPT ![n] = Snapshot(wrong[n], Author(n), origin[n])]
    /\ UNCHANGED <<wrong, source, origin, base, matched, reached, replaced, installs>>

(* The state that m restored is no later than a witnessed one of n. Indexes   *)
(* are omitted, so this holds unless the fault can lie between the two.       *)
BeganBefore(m, n) == origin[n] = n /\ (~base[m] \/ (stored[n].wrong /\ stored[n].witnessed))

AreApart(n, m) == /\ {origin[n], origin[m]} \subseteq Nodes
                  /\ {n, origin[n]} \cap {m, origin[m]} = {}

(* A third member has had the state of n, with another source than m has.     *)
HasThird(n, m) == /\ source[m] \in Nodes
                  /\ \E w \in matched[n] : /\ w[1] # m /\ w[2] \in Nodes /\ w[3] = wrong[n]
                                           /\ w[2] # source[m]

(* A later check than the snapshot shows the same state on m. That may be a   *)
(* replay which is not verified yet: it can follow Restart(m) at once, and    *)
(* no difference has to be reported.                                          *)
Witness(n, m) ==
    /\ NeedsWitness
    /\ wrong[n] = wrong[m]
    /\ \/ AreApart(n, m) \/ BeganBefore(m, n) \/ BeganBefore(n, m) \/ HasThird(n, m)
       \/ Mutant = "copy is a witness"
    /\ origin' = [origin EXCEPT ![n] = n]
    /\ stored' = [stored EXCEPT ![n].witnessed = TRUE]
    /\ UNCHANGED <<wrong, source, base, matched, reached, replaced, installs>>

(* A replica that is new, has lost its state or is fenced has none of its     *)
(* own. One that is behind the log has. Only its writer can read the origin   *)
(* in a snapshot, so another replica goes by the author.                      *)
Install(n, m, hasOwnState) ==
    /\ installs < MaxInstalls
    /\ hasOwnState => NeedsWitness /\ (stored[m].witnessed \/ Mutant = "no witness")
    /\ replaced' = (replaced \/ (hasOwnState /\ stored[m].wrong /\ n \notin reached))
    /\ installs' = installs + 1
    /\ stored' = [stored EXCEPT ![n] = [stored[m] EXCEPT !.confirmed = FALSE, !.origin = IfWitnesses(stored[m].author)]]
    /\ wrong' = [wrong EXCEPT ![n] = stored[m].wrong]
    /\ source' = [source EXCEPT ![n] = stored[m].author]
    /\ origin' = [origin EXCEPT ![n] = IfWitnesses(IF stored[m].witnessed THEN n ELSE stored[m].author)]
    /\ base' = [base EXCEPT ![n] = NeedsWitness /\ stored[m].wrong]
    /\ matched' = IF Mutant = "matches kept" THEN matched ELSE [matched EXCEPT ![n] = {}]
    /\ reached' = IF stored[m].wrong THEN reached \cup {n} ELSE reached

Restart(n) ==
    /\ wrong' = [wrong EXCEPT ![n] = stored[n].wrong]
    /\ source' = [source EXCEPT ![n] = IF stored[n].confirmed \/ Mutant = "restart confirms" THEN n ELSE stored[n].author]
    /\ origin' = [origin EXCEPT ![n] = IfWitnesses(IF stored[n].confirmed \/ stored[n].witnessed THEN n ELSE stored[n].origin)]
    /\ base' = [base EXCEPT ![n] = NeedsWitness /\ stored[n].wrong]
    /\ matched' = [matched EXCEPT ![n] = {}]
    /\ UNCHANGED <<stored, reached, replaced, installs>>

Match(n, m) ==
    /\ source[n] # n
    /\ wrong[n] = wrong[m]
    /\ matched' = [matched EXCEPT ![n] = {w \in @ : w[1] # m} \cup {<<m, source[m], NeedsWitness /\ wrong[m]>>}]
    /\ UNCHANGED <<wrong, source, origin, base, stored, reached, replaced, installs>>

(* Any time after the matches, so both sides may have changed since.          *)
Confirm(n) ==
    LET members == {n} \cup {w[1] : w \in matched[n]}
        sources == {source[n]} \cup {w[2] : w \in matched[n]}
    IN /\ source[n] # n
       /\ members = Nodes \/ IsMajority(IF Mutant = "source confirms" THEN members ELSE sources)
       /\ source' = [source EXCEPT ![n] = n]
       /\ origin' = [origin EXCEPT ![n] = IfWitnesses(n)]
       /\ matched' = [matched EXCEPT ![n] = {}]
       /\ \E isDurable \in BOOLEAN : stored' = [stored EXCEPT ![n].confirmed = isDurable]
       /\ UNCHANGED <<wrong, base, reached, replaced, installs>>

Next == \E n \in Nodes :
    \/ Diverge(n) \/ TakeSnapshot(n) \/ Restart(n) \/ Confirm(n)
    \/ \E m \in Nodes \ {n} : Match(n, m) \/ Witness(n, m) \/ \E hasOwnState \in BOOLEAN : Install(n, m, hasOwnState)

IsOutvoted(n) == IsMajority({source[m] : m \in {other \in Nodes : wrong[other] # wrong[n]}})

(* Once every replica has had the fault, no comparison can show it.           *)
RightNotOutvoted == reached # Nodes => \A n \in Nodes : IsOutvoted(n) => wrong[n]

OwnStateKept == ~replaced
=============================================================================
