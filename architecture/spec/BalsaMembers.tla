---------------------------- MODULE BalsaMembers ----------------------------
(***************************************************************************)
(* How members change (Raft §6), on a protocol that is cut down to what    *)
(* this rests on. What a node writes is durable at once. A node may hear   *)
(* any beginning of the log that a leader has or had: appends may be lost, *)
(* late, repeated, and come from leaders of long ago. Everybody hears      *)
(* everybody. Members may campaign at any time, so a transfer of           *)
(* leadership is a campaign like any other. A node outside the voters      *)
(* still gets the log and answers, so it is a learner: a change that drops *)
(* a voter demotes it, and a later change may promote it again.            *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
    Node, None,
    Initial,        \* who votes at the beginning
    Targets,        \* sets of voters that somebody may ask for
    Mutant,         \* the rule that is broken; "none"
    MaxTerm, MaxLog

VARIABLES
    node,           \* of each node: term and log
    votes,          \* by term and node: whom it voted for
    leadership      \* by term: who led, its log, its commit index, and how much of its log each node acknowledged

vars == <<node, votes, leadership>>
Term == 1..MaxTerm

\* Configurations. Both halves of a command are empty.
Entry(term, voters, outgoing) == [term |-> term, voters |-> voters, outgoing |-> outgoing]
Command(term) == Entry(term, {}, {})

Prefix(log, i) == SubSeq(log, 1, i)
IsPrefix(a, b) == Len(a) <= Len(b) /\ Prefix(b, Len(a)) = a
LastTerm(log) == IF log = <<>> THEN 0 ELSE log[Len(log)].term

\* The latest configuration of a log is in force, committed or not. So truncation restores the one before.
ConfiguredAt(log) ==
    LET at == {i \in 1..Len(log) : log[i].voters # {}}
    IN  IF at = {} THEN 0 ELSE CHOOSE i \in at : \A j \in at : j <= i
InForce(log) == IF ConfiguredAt(log) = 0 THEN Entry(0, Initial, {}) ELSE log[ConfiguredAt(log)]

\* Quorum: both halves of a joint configuration have to agree.
IsHalf(S, voters) == 2 * Cardinality(S \cap voters) > Cardinality(voters)
IsMajority(S, c) ==
    /\ IsHalf(S, c.voters)
    /\ c.outgoing = {} \/ IsHalf(S, c.outgoing) \/ Mutant = "one half decides"

Nothing == [by |-> {}, log |-> <<>>, commit |-> 0, match |-> [n \in Node |-> 0]]

Init ==
    /\ node = [n \in Node |-> [term |-> 0, log |-> <<>>]]
    /\ votes = [t \in Term |-> [n \in Node |-> None]]
    /\ leadership = [t \in Term |-> Nothing]

\* What nobody looks at any more is forgotten, so that there are fewer states: votes for who is no candidate now, and what was acknowledged to
\* who leads no more.
Becomes(nodes, cast, led) ==
    LET IsAsking(c, t) == nodes[c].term = t /\ cast[t][c] = c /\ led[t].match[c] = 0
        Counts(n, t) == cast[t][n] # None /\ (nodes[n].term = t \/ IsAsking(cast[t][n], t))
        IsLed(t) == \E leader \in led[t].by : nodes[leader].term = t
    IN  /\ node' = nodes
        /\ votes' = [t \in Term |-> [n \in Node |-> IF Counts(n, t) THEN cast[t][n] ELSE None]]
        /\ leadership' = [t \in Term |->
                            [led[t] EXCEPT !.match = [n \in Node |-> IF IsLed(t) \/ nodes[n].term = t THEN @[n] ELSE 0]]]

(***************************************************************************)
(* Elections.                                                              *)
(***************************************************************************)
\* RaftState.mayCampaign: whom a configuration removes or demotes may be the last who has it.
MayCampaign(n) ==
    LET log == node[n].log
        before == Prefix(log, ConfiguredAt(log) - 1)
    IN  \E c \in {InForce(log), InForce(before)} : n \in c.voters \cup c.outgoing

Campaign(n) ==
    LET t == node[n].term + 1
    IN  /\ t <= MaxTerm /\ MayCampaign(n)
        /\ Becomes([node EXCEPT ![n].term = t], [votes EXCEPT ![t][n] = n], leadership)

IsCandidate(n) ==
    LET t == node[n].term
    IN  t > 0 /\ votes[t][n] = n /\ leadership[t].match[n] = 0

\* Also who is no member by its own log: that of a new member names nobody.
Vote(n, candidate) ==
    LET log == node[n].log
        asker == node[candidate]
        t == asker.term
    IN  /\ IsCandidate(candidate) /\ t >= node[n].term /\ votes[t][n] = None /\ leadership[t].match[n] = 0
        /\ \/ LastTerm(asker.log) > LastTerm(log)
           \/ LastTerm(asker.log) = LastTerm(log) /\ Len(asker.log) >= Len(log)
        /\ Becomes([node EXCEPT ![n].term = t], [votes EXCEPT ![t][n] = candidate], leadership)

\* What somebody with this log may have heard to be committed: anything that is, or less.
Known(log) ==
    {i \in 0..Len(log) : i = 0 \/ \E t \in Term : i <= leadership[t].commit /\ Prefix(log, i) = Prefix(leadership[t].log, i)}

\* Candidate.acknowledge, Leader.enter
Win(n) ==
    LET t == node[n].term
        log == Append(node[n].log, Command(t))
    IN  /\ IsCandidate(n) /\ Len(log) <= MaxLog
        /\ \E commit \in Known(node[n].log) :
            /\ IsMajority({v \in Node : votes[t][v] = n},
                          InForce(IF Mutant = "candidate counts by the committed configuration" THEN Prefix(log, commit) ELSE log))
            /\ Becomes([node EXCEPT ![n].log = log], votes,
                       [leadership EXCEPT ![t] = [by |-> @.by \cup {n}, log |-> log, commit |-> commit,
                                                  match |-> [@.match EXCEPT ![n] = Len(log)]]])

(***************************************************************************)
(* Logs.                                                                   *)
(***************************************************************************)
\* A node gets the beginning of a leader's log, up to some entry that it did not acknowledge yet.
Hear(n, t) ==
    /\ n \notin leadership[t].by /\ t >= node[n].term
    /\ \E last \in leadership[t].match[n] + 1..Len(leadership[t].log) :
        LET sent == Prefix(leadership[t].log, last)
        IN  Becomes([node EXCEPT ![n] = [term |-> t, log |-> IF IsPrefix(sent, @.log) THEN @.log ELSE sent]],
                    votes, [leadership EXCEPT ![t].match[n] = last])

Leads(n) == node[n].term > 0 /\ n \in leadership[node[n].term].by

\* Leader.commit: by the configuration in force, itself only if it is a voter
Commit(n) ==
    LET t == node[n].term
        log == node[n].log
        standsIn == Mutant = "demoted leader counts as a voter" /\ n \notin InForce(log).voters \cup InForce(log).outgoing
        IsEnough(S) == IsMajority(S, InForce(log)) \/ (standsIn /\ \E v \in Node : IsMajority(S \cup {v}, InForce(log)))
    IN  /\ Leads(n)
        /\ \E i \in leadership[t].commit + 1..Len(log) :
            /\ log[i].term = t /\ IsEnough({v \in Node : leadership[t].match[v] >= i})
            /\ Becomes(node, votes, [leadership EXCEPT ![t].commit = i])

(***************************************************************************)
(* Changes.                                                                *)
(***************************************************************************)
AppendTo(n, voters, outgoing) ==
    LET t == node[n].term
        log == Append(node[n].log, Entry(t, voters, outgoing))
    IN  /\ Len(log) <= MaxLog
        /\ Becomes([node EXCEPT ![n].log = log], votes, [leadership EXCEPT ![t].log = log, ![t].match[n] = Len(log)])

IsSettled(n) == ConfiguredAt(node[n].log) <= leadership[node[n].term].commit

\* Reconfiguration.begin, once the learners have caught up. Who leads may be among those that leave.
Begin(n) ==
    LET present == InForce(node[n].log)
    IN  /\ Leads(n)
        /\ (present.outgoing = {} /\ IsSettled(n)) \/ Mutant = "two changes at once"
        /\ \E voters \in Targets \ {present.voters} :
            AppendTo(n, voters, IF Mutant = "joint phase skipped" THEN {} ELSE present.voters)

\* Reconfiguration.poll: whoever leads ends a joint configuration, whoever began it.
End(n) ==
    LET present == InForce(node[n].log)
    IN  /\ Leads(n) /\ present.outgoing # {}
        /\ IsSettled(n) \/ Mutant = "joint phase ended before it is committed"
        /\ AppendTo(n, present.voters, {})

Next ==
    \/ \E n \in Node : Campaign(n) \/ Win(n) \/ Commit(n) \/ Begin(n) \/ End(n)
    \/ \E n, candidate \in Node : Vote(n, candidate)
    \/ \E n \in Node, t \in Term : Hear(n, t)

Spec == Init /\ [][Next]_vars

(***************************************************************************)
(* What must hold.                                                         *)
(***************************************************************************)
ElectionSafety == \A t \in Term : Cardinality(leadership[t].by) <= 1

\* Whatever is committed is in the log of every later leader, and so stays.
LeaderCompleteness ==
    \A t, later \in Term :
        (t < later /\ leadership[later].by # {}) => IsPrefix(Prefix(leadership[t].log, leadership[t].commit), leadership[later].log)

\* No two quorums decide apart from each other: once a later leader is elected, those who may still follow a former one are no majority of
\* its configuration.
OneDecides ==
    \A t, later \in Term :
        (t < later /\ leadership[t].by # {} /\ leadership[later].by # {}) =>
            ~IsMajority({n \in Node : node[n].term <= t}, InForce(leadership[t].log))

\* RaftState.isNeeded, for a node that knows all that is committed. MayCampaign also covers those that know less.
IsNeeded(n) ==
    LET log == node[n].log
    IN  \/ n \in InForce(log).voters \cup InForce(log).outgoing
        \/ MayCampaign(n) /\ ConfiguredAt(log) \notin Known(log) /\ Mutant # "demoted voter does not campaign"

\* Wherever a change is interrupted, some node campaigns whose log can get the votes that it needs.
Electable ==
    \E n \in Node :
        LET log == node[n].log
            Grants(other) == LastTerm(log) > LastTerm(other) \/ (LastTerm(log) = LastTerm(other) /\ Len(log) >= Len(other))
        IN  IsNeeded(n) /\ IsMajority({v \in Node : Grants(node[v].log)}, InForce(log))

\* Nodes of which nothing tells one from the other.
Image(p, S) == {p[n] : n \in S}
Alike == {p \in Permutations(Node) : Image(p, Initial) = Initial /\ {Image(p, S) : S \in Targets} = Targets}
=============================================================================
