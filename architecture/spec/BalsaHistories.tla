--------------------------- MODULE BalsaHistories ---------------------------
(***************************************************************************)
(* Rule 34: logs of different origins are never taken for one. Raft is cut *)
(* down to what that rests on: elections and appends are single steps, and *)
(* everything is durable at once. The nodes in Strays begin with the       *)
(* committed log of another bootstrap, with the same indexes and terms as  *)
(* the others will use. All others begin empty, and may have rival first   *)
(* leaders. An entry carries its origin for the invariants only: no action *)
(* compares more than terms and the ids of nodes.                          *)
(* Rule 35: with WaitsForAll, which is the default, the empty nodes found  *)
(* no cluster beside a stray, however late it answers.                     *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Node, Strays, Mutant, MaxTerm, MaxLog, WaitsForAll

VARIABLES term, leads, log,
          id,       \* of the history; Empty for none. A first leader takes its term, which is unique
          isFinal,  \* whether the id is committed, and not tentative
          commit,
          answered  \* the voters that an empty node has heard, and that had no cluster

vars == <<term, leads, log, id, isFinal, commit, answered>>

Empty == 0
Foreign == MaxTerm + 1
Majorities == {Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}
LastTerm(l) == IF l = <<>> THEN 0 ELSE l[Len(l)].term
Differ(a, b) == id[a] # Empty /\ id[b] # Empty /\ id[a] # id[b]

\* Admission.isOfThisHistory, for requests.
Obeys(n, from) == Mutant = "other history obeyed" \/ ~(Differ(n, from) /\ isFinal[n])

Init ==
    /\ term = [n \in Node |-> IF n \in Strays THEN 1 ELSE 0]
    /\ leads = [n \in Node |-> FALSE]
    /\ log = [n \in Node |-> IF n \in Strays THEN <<[term |-> 1, origin |-> Foreign]>> ELSE <<>>]
    /\ id = [n \in Node |-> IF n \in Strays THEN Foreign ELSE Empty]
    /\ isFinal = [n \in Node |-> n \in Strays]
    /\ commit = [n \in Node |-> IF n \in Strays THEN 1 ELSE 0]
    /\ answered = [n \in Node |-> {n}]

\* Bootstrap.isAllowed
MayFound(n) ==
    \/ ~WaitsForAll
    \/ answered[n] = Node
    \/ Mutant = "majority founds" /\ answered[n] \in Majorities

\* A member that has a cluster bars the node, so its answer never counts.
Hear(n, from) ==
    /\ WaitsForAll /\ log[n] = <<>> /\ ~isFinal[from]
    /\ answered' = [answered EXCEPT ![n] = @ \cup {from}]
    /\ UNCHANGED <<term, leads, log, id, isFinal, commit>>

IsUpToDate(c, v) ==
    \/ LastTerm(log[c]) > LastTerm(log[v])
    \/ LastTerm(log[c]) = LastTerm(log[v]) /\ Len(log[c]) >= Len(log[v])

\* Leader.enter
Elect(c, Q, t) ==
    LET own == IF id[c] = Empty THEN t ELSE id[c] IN
    /\ c \in Q /\ Len(log[c]) < MaxLog
    /\ \A v \in Q : term[v] < t /\ Obeys(v, c) /\ IsUpToDate(c, v)
    /\ (log[c] = <<>>) => (\A v \in Q : MayFound(v))
    /\ term' = [n \in Node |-> IF n \in Q THEN t ELSE term[n]]
    /\ leads' = [n \in Node |-> IF n \in Q THEN n = c ELSE leads[n]]
    /\ id' = [id EXCEPT ![c] = own]
    /\ log' = [log EXCEPT ![c] = Append(@, [term |-> t, origin |-> own])]
    /\ UNCHANGED <<isFinal, commit>>

Propose(l) ==
    /\ leads[l] /\ Len(log[l]) < MaxLog
    /\ log' = [log EXCEPT ![l] = Append(@, [term |-> term[l], origin |-> id[l]])]
    /\ UNCHANGED <<term, leads, id, isFinal, commit>>

\* Follower.followHistoryOf and Follower.take, for the entry at one index.
Replicate(l, f, index) ==
    LET kept == IF Differ(f, l) /\ Mutant # "rival log kept" THEN <<>> ELSE log[f]
        hasIt == Len(kept) >= index /\ kept[index].term = log[l][index].term
    IN
    /\ leads[l] /\ l # f /\ term[f] <= term[l] /\ Obeys(f, l)
    /\ index = 1 \/ (index > 1 /\ Len(kept) >= index - 1 /\ kept[index - 1].term = log[l][index - 1].term)
    /\ log' = [log EXCEPT ![f] = IF hasIt THEN kept ELSE Append(SubSeq(kept, 1, index - 1), log[l][index])]
    /\ term' = [term EXCEPT ![f] = term[l]]
    /\ leads' = [leads EXCEPT ![f] = FALSE]
    /\ id' = [id EXCEPT ![f] = id[l]]
    /\ isFinal' = [isFinal EXCEPT ![f] = @ \/ isFinal[l]]
    /\ UNCHANGED commit

Commit(l, Q, index) ==
    /\ leads[l] /\ index > commit[l] /\ log[l][index].term = term[l]
    /\ \A n \in Q : /\ term[n] = term[l] /\ id[n] = id[l]
                    /\ Len(log[n]) >= index /\ log[n][index].term = term[l]
    /\ commit' = [commit EXCEPT ![l] = index]
    /\ isFinal' = [isFinal EXCEPT ![l] = TRUE]
    /\ UNCHANGED <<term, leads, log, id>>

\* Any frame tells that an id is committed.
Learn(n, from) ==
    /\ id[n] = id[from] /\ isFinal[from] /\ ~isFinal[n]
    /\ isFinal' = [isFinal EXCEPT ![n] = TRUE]
    /\ UNCHANGED <<term, leads, log, id, commit>>

\* A mistake that would split a healthy cluster.
FinalAtOnce(l) ==
    /\ Mutant = "id committed before the entry" /\ leads[l]
    /\ isFinal' = [isFinal EXCEPT ![l] = TRUE]
    /\ UNCHANGED <<term, leads, log, id, commit>>

Step ==
    \E n \in Node :
        \/ \E Q \in Majorities, t \in 1..MaxTerm : Elect(n, Q, t)
        \/ Propose(n)
        \/ FinalAtOnce(n)
        \/ \E other \in Node : Learn(n, other) \/ \E index \in 1..Len(log[n]) : Replicate(n, other, index)
        \/ \E Q \in Majorities, index \in 1..Len(log[n]) : Commit(n, Q, index)

Next ==
    \/ Step /\ UNCHANGED answered
    \/ \E n, from \in Node : Hear(n, from)

\* No log has entries of two origins.
NoMixing == \A n \in Node : \A index \in 1..Len(log[n]) : log[n][index].origin = id[n]

\* A stray keeps its committed log, whoever leads the others.
StraysKeepTheirLog == \A n \in Strays : id[n] = Foreign

\* While a voter has the data of a cluster, the others found none.
NoSecondCluster == Strays # {} => \A n \in Node : id[n] \in {Empty, Foreign}

\* Rival first leaders of one bootstrap never end with two committed ids.
NoFalseSplit ==
    \A a, b \in Node : isFinal[a] /\ isFinal[b] /\ Foreign \notin {id[a], id[b]} => id[a] = id[b]

\* Within one history, what is committed is the same everywhere.
CommittedAgrees ==
    \A a, b \in Node : id[a] = id[b] =>
        \A index \in 1..commit[a] : index <= commit[b] => log[a][index] = log[b][index]
=============================================================================
