package io.balsa.simulator.run;

import io.balsa.api.Member;
import io.balsa.journal.Durability;
import io.balsa.simulator.Network;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Seconds;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.plan.Demand;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What must come about while something stays wrong that leaves a majority whole whose members all see each other: links of others
 * are cut, in any directions, or a disk stands still (Rules 15 and 16 of {@code architecture/internals/protocol.md}). Who leads such a majority
 * already stays; else it elects one. It commits, has a leader that nobody disturbs, and whoever sees that leader writes and reads
 * through it, and whoever does not is told so in time.
 */
final class Standing {
    /** A write is acknowledged: so long after the time that sending the {@link Backlog} and the patience of open calls take. */
    static final int COMMIT_WITHIN = 40;
    /** A leader stands: so long after the time in which a leader bears with a disk that does nothing. */
    static final int STANDS_WITHIN = 60;
    /** That long the leader is the same, and no node changes its term. */
    static final int STANDS_FOR = 8;
    /** Nobody is sure to stay who leads for less than that long without trouble: it, or another, may have lost patience before. */
    static final int CALM_AFTER = 2;

    private static final int OWN_KEY = 0;
    private static final int ATTEMPTS_OF_A_TIMEOUT = 4;
    private static final int ATTEMPTS_OF_A_COMMAND = 12;
    /** The command, and a question about it with each of the five timeouts that a client tries. */
    private static final int ENTRIES_OF_A_LATE_COMMAND = 6;
    /** A leader that gets answers to a smaller share of its messages is soon deposed. */
    private static final double LEAST_ANSWERED = 0.25;

    private final Simulation simulation;
    private final Electorate electorate;
    private final Stage stage;
    private final Load load;
    private final Judge judge;
    private final List<Node> voters;
    private final WholeMajority majority;
    private final Parameters slowest;
    private final long electionNs;
    private final long[] terms;

    private @Nullable Node stayed;
    private @Nullable Operation write;
    private int askedId;
    private long askedAtNs;
    private int leaderId;
    private long standsSinceNs;

    Standing(Stage stage, Load load, Judge judge) {
        this.stage = stage;
        this.load = load;
        this.judge = judge;
        this.electorate = new Electorate(stage);
        this.voters = electorate.members();
        this.majority = new WholeMajority(stage, voters);
        this.simulation = stage.simulation();
        this.slowest = stage.slowest();
        this.electionNs = slowest.ns(Parameter.ELECTION_MS);
        this.terms = new long[voters.size()];
    }

    /** Begins right after the last thing became wrong. */
    void check() {
        Node leader = stage.leading();
        boolean isUndisputed = isUndisputed(leader);
        stage.startAll();
        stage.requireAllUp();
        if (!isFit()) {
            Demand.A_MAJORITY_COMMITS.in(simulation).exempt();
            return;
        }
        simulation.divergences.operator.onLastingFault(
                (member, sender) -> !majority.isWhole(member) || !majority.seeEachOther(member, sender));
        if (slowest.get(Parameter.STANDING_LOAD) == 0) {
            load.end();
        }
        if (isUndisputed) {
            stayed = stay(Objects.requireNonNull(leader)) ? leader : null;
            Demand.A_LEADER_STAYS.in(simulation).judgeUnless(stayed == null);
        } else if (slowest.get(Parameter.STANDING_LOAD) == 1) {
            simulation.advance(Duration.ofNanos(STANDS_FOR * electionNs));
        }
        load.end();
        within(commitNs(), Demand.A_MAJORITY_COMMITS, () -> isWritten() || isOvertaken());
        Demand.A_MAJORITY_COMMITS.in(simulation).judgeUnless(isOvertaken());
        if (isOvertaken()) {
            return;
        }
        Demand.A_LEADER_STANDS.in(simulation).judge();
        standsSinceNs = simulation.nowNs();
        within(STANDS_WITHIN * electionNs + stallNs(), Demand.A_LEADER_STANDS, this::stands);
        call(Objects.requireNonNull(stage.leading()));
    }

    /**
     * What stays wrong was meant to leave a majority of the members at the beginning. Of others it may leave none, and then nothing can be
     * demanded.
     */
    private boolean isFit() {
        boolean isMajority = majority.exists();
        boolean areAsAtFirst = voters.stream()
                .map(Node::id)
                .toList()
                .equals(simulation.options().members().all().stream()
                        .map(Member::id)
                        .toList());
        if (!isMajority && areAsAtFirst) {
            throw majority.unfit();
        }
        return isMajority && electorate.isSettled();
    }

    /** A request that was still on its way has changed the members since, and what stays wrong leaves no majority of the new ones. */
    private boolean isOvertaken() {
        List<Node> present = electorate.members();
        return !present.equals(voters) && !new WholeMajority(stage, present).exists();
    }

    private long commitNs() {
        return COMMIT_WITHIN * electionNs + backlogNs() + slowest.ns(Parameter.SUBMIT_MS);
    }

    /** A command without a session is sent once. On a link that loses messages it may take some, and each waits for its whole patience. */
    private long lossNs() {
        return slowest.get(Parameter.SESSIONS) == 0 ? ATTEMPTS_OF_A_COMMAND * slowest.ns(Parameter.SUBMIT_MS) : 0;
    }

    /** Whether everybody followed that leader, and a majority still hears it and is heard by it, after a time of calm. */
    private boolean isUndisputed(@Nullable Node leader) {
        boolean isCalm = simulation.nowNs() - stage.standsSinceNs() >= CALM_AFTER * electionNs;
        if (leader == null || isStalled(leader) || !isCalm) {
            return false;
        }
        int seen = 0;
        for (Node node : voters) {
            if (node.isUp() && (node.term() != leader.term() || node.leaderId() != leader.id())) {
                return false;
            }
            seen += node.isUp() && majority.seeEachOther(leader, node) ? 1 : 0;
        }
        return 2 * seen > voters.size();
    }

    /** Others who hear nothing of it cannot depose it, even if nothing is written, so that they are not behind. @return false if it may hand over, and did */
    private boolean stay(Node leader) {
        long term = leader.term();
        long endNs = simulation.nowNs() + STANDS_FOR * electionNs;
        while (simulation.nowNs() < endNs && simulation.step()) {
            if (stage.leading() != leader || leader.term() != term) {
                if (leader.storage().isStalled() && (leader.isHosted() || leader.commitIndex() < leader.lastIndex())) {
                    // With page-cache a stalled disk takes writes, but members may have been waiting for its reads
                    // (Rule 16). A host also notices the stall by itself, and hands over.
                    return false;
                }
                if (leader.storage().isStalled() && slowest.get(Parameter.SNAPSHOT_PAUSES) != 0) {
                    // A snapshot syncs with page-cache too, so its pause would never end (Rule 74).
                    return false;
                }
                if (leader.storage().isStalled() && leader.appliedIndex() < leader.commitIndex()) {
                    // It applies nothing once too many events wait for the disk, so the others outpace it.
                    return false;
                }
                if (!preferredTo(leader).isEmpty()) {
                    // It may have handed over to a preferred member.
                    return false;
                }
                throw new LivenessException(
                        Demand.A_LEADER_STAYS,
                        leader + " led in term " + term + ", and a majority saw it, but it was deposed; " + describe());
            }
        }
        return true;
    }

    /** The voters to which it may hand over for their priorities. */
    private List<Node> preferredTo(Node leader) {
        Member own = leader.membership().find(leader.id());
        if (own == null || leader.options().raft().changes().priorityDelayNs() == 0) {
            return List.of();
        }
        return leader.membership().voters().stream()
                .filter(voter -> voter.priority() > own.priority())
                .map(voter -> simulation.node(voter.id()))
                .toList();
    }

    /** Of any voter, because each may come to lead. But if the leader has stayed, only its own retransmissions count. */
    private long backlogNs() {
        Backlog backlog = new Backlog(slowest);
        return voters.stream()
                .filter(Node::isUp)
                .mapToLong(node -> backlog.patienceNs(node, voters) + retransmissionsNs(stayed == null ? node : stayed))
                .max()
                .orElse(0);
    }

    /**
     * A leader whose links lose messages may stay. It repeats a message only after a heartbeat has been answered, and may send one entry at a time.
     * Its callers time out meanwhile, and their questions about those commands are entries too.
     */
    private long retransmissionsNs(Node leader) {
        Network network = simulation.network();
        double[] shares = voters.stream()
                .mapToDouble(other -> other.equals(leader)
                        ? 1
                        : (1 - network.link(leader.id(), other.id()).loss())
                                * (1 - network.link(other.id(), leader.id()).loss()))
                .sorted()
                .toArray();
        // The worst link of its best majority.
        double answered = Math.max(LEAST_ANSWERED, shares[(shares.length - 1) / 2]);
        double heartbeatsOfEntry = (1 - answered) / (answered * answered);
        long entries = ENTRIES_OF_A_LATE_COMMAND * (leader.lastIndex() - leader.commitIndex());
        return (long) (entries * heartbeatsOfEntry * leader.options().raft().heartbeatIntervalNs());
    }

    /** A turn counts for a heartbeat interval at most. */
    private long stallNs() {
        return simulation.nodes().stream()
                .map(node -> node.options().raft())
                .mapToLong(raft ->
                        raft.journalStallNs() * (1 + slowest.us(Parameter.TICK_US) / raft.heartbeatIntervalNs()))
                .max()
                .orElse(0);
    }

    /** Through whoever leads. Who does not lead for long may never answer, and who has no room says no. */
    private boolean isWritten() {
        Operation last = write;
        if (last != null && last.isApplied()) {
            return true;
        }
        Node leader = stage.leading();
        long nowNs = simulation.nowNs();
        boolean isAsked = last != null && last.isOpen() && leader != null && askedId == leader.id();
        if (leader != null && !isAsked && nowNs - askedAtNs >= electionNs / ATTEMPTS_OF_A_TIMEOUT) {
            write = judge.write(simulation.client(leader.id()), OWN_KEY);
            askedId = leader.id();
            askedAtNs = nowNs;
        }
        return false;
    }

    private boolean stands() {
        Node leader = stage.leading();
        boolean isSame = leader != null && leader.id() == leaderId && !isStalled(leader);
        leaderId = leader == null ? 0 : leader.id();
        for (int i = 0; i < terms.length; i++) {
            isSame &= terms[i] == voters.get(i).term();
            terms[i] = voters.get(i).term();
        }
        if (!isSame) {
            standsSinceNs = simulation.nowNs();
        }
        return simulation.nowNs() - standsSinceNs >= STANDS_FOR * electionNs;
    }

    /** Through everybody: first calls that nobody may be able to answer; then, when all places are free, those that must be. */
    private void call(Node leader) {
        List<Node> members = members(leader);
        outlastPriorityDelay(leader, members);
        List<Operation> others = new ArrayList<>();
        for (Node node : simulation.nodes()) {
            if (!members.contains(node)) {
                SimClient client = simulation.client(node.id());
                Demand.AN_OUTCOME_IN_A_MINORITY.in(simulation).judge();
                others.add(judge.write(client, OWN_KEY));
                others.add(judge.read(client, OWN_KEY));
            }
        }
        within(
                slowest.ns(Parameter.SUBMIT_MS) + Liveness.CALLS_WITHIN * electionNs,
                Demand.AN_OUTCOME_IN_A_MINORITY,
                () -> load.open() == null && others.stream().noneMatch(Operation::isOpen));
        for (Node member : members) {
            SimClient client = simulation.client(member.id());
            serve(commitNs() + lossNs(), Demand.A_WRITE_THROUGH_A_MEMBER, () -> judge.write(client, OWN_KEY));
            serve(commitNs(), Demand.A_READ_THROUGH_A_MEMBER, () -> judge.read(client, OWN_KEY));
        }
    }

    private void serve(long ns, Demand demand, Supplier<Operation> call) {
        within(ns, demand, Liveness.succeeds(call));
        demand.in(simulation).judge();
    }

    /** Rule 75: the members must still be served when a handover to a preferred member that they do not reach would be due. */
    private void outlastPriorityDelay(Node leader, List<Node> members) {
        boolean isCutOff = preferredTo(leader).stream()
                .filter(members::contains)
                .anyMatch(preferred -> members.stream().anyMatch(member -> isCut(preferred, member)));
        if (isCutOff) {
            simulation.judgements.reach("a preferred member is cut off from another");
            simulation.advance(
                    Duration.ofNanos(leader.options().raft().changes().priorityDelayNs() + electionNs));
        }
    }

    private boolean isCut(Node one, Node other) {
        Network network = simulation.network();
        return one != other
                && (network.link(one.id(), other.id()).isCut()
                        || network.link(other.id(), one.id()).isCut());
    }

    /**
     * Those who see the leader that stands. None when it is not whole itself: then it may end, or never send what has left memory. Who was
     * taken in by an earlier leader, and whose admission was overwritten, is no member.
     */
    private List<Node> members(Node leader) {
        return voters.stream()
                .filter(node -> electorate.has(node)
                        && majority.isWhole(leader)
                        && majority.isWhole(node)
                        && majority.seeEachOther(leader, node))
                .toList();
    }

    private static boolean isStalled(Node node) {
        return node.storage().isStalled() && node.options().durability() == Durability.FSYNC;
    }

    private void within(long ns, Demand demand, BooleanSupplier condition) {
        long deadlineNs = simulation.nowNs() + ns;
        while (!condition.getAsBoolean()) {
            if (simulation.nowNs() > deadlineNs || !simulation.step()) {
                throw new LivenessException(
                        demand,
                        "not within " + Seconds.limit(ns) + " although a majority is whole: " + demand + "; "
                                + describe());
            }
        }
    }

    private String describe() {
        StringBuilder text = new StringBuilder(simulation.where());
        for (Node node : simulation.nodes()) {
            text.append("; ").append(node).append(node.isUp() ? " " + node.role() : " down");
            text.append(" term ").append(node.term()).append(" leader ").append(node.leaderId());
            text.append(" commit ").append(node.commitIndex()).append(" of ").append(node.lastIndex());
            text.append(node.storage().isStalled() ? " stalled" : "");
        }
        return text.toString();
    }
}
