package io.balsa.simulator.check;

import static io.balsa.simulator.check.LoadRecord.MS;
import static io.balsa.simulator.check.LoadRecord.NEVER;
import static io.balsa.simulator.check.LoadRecord.SECOND;
import static io.balsa.simulator.check.LoadRecord.inMs;

import io.balsa.api.Member;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Under a lasting overload the cluster serves at its capacity, refuses the rest with certainty, serves a bystander, keeps its leader, and recovers when the
 * load does. The capacity and the round trip come from the plan, and all else from the {@link LoadRecord}.
 *
 * @hidden Internal, not part of the API.
 */
public final class ServesAtCapacity {
    public static final String NAME = "ServesAtCapacity";

    private static final int LEAST_PERCENT = 85;
    private static final int CALLS_PER_UNKNOWN = 1_000;
    private static final int CALLS_PER_LIGHT_FAILURE = 100;
    private static final long BYSTANDER_NS = 250 * MS;
    /** What the overload may add to a failover. A successor must first apply its backlog, so this bounds that too. */
    private static final long FAILOVER_NS = SECOND;
    /** A caller notices a deadline in its next turn. */
    private static final long TURN_NS = 50 * MS;
    /** Of what the others apply meanwhile. A smaller gain could be chance. */
    private static final int LEAST_GAIN_PERCENT = 1;

    /** In a shorter time, the queues that fill after a restart would hide that gain. */
    private static final long LEAST_GAIN_NS = 6 * SECOND;

    /** In this time a new member joins, if its snapshot takes up to 8 s. */
    private static final long JOIN_NS = 45 * SECOND;

    /** Of the capacity, which may go unused while a restarted member catches up. */
    private static final int CATCH_UP_PERCENT = 10;

    private static final Outcome BUSY = new Outcome.NotAppended(Reason.BUSY);

    private final LoadRecord record;
    private final int perSecond;
    private final long roundNs;
    private final long untilNs;
    private final List<String> broken = new ArrayList<>();
    private final StringBuilder gains = new StringBuilder();

    /**
     * @param perSecond the capacity; 0 for {@link #judgeLightCallers}
     * @param roundNs what the plan's distances and syncs add to a call
     * @param overloadNs how long the overload lasts, from now
     */
    public ServesAtCapacity(LoadRecord record, int perSecond, long roundNs, long overloadNs) {
        this.record = record;
        this.perSecond = perSecond;
        this.roundNs = roundNs;
        this.untilNs = record.sinceNs + overloadNs;
        record.simulation.in(Duration.ofNanos(overloadNs), () -> record.restarts.forEach(this::checkGain));
    }

    /** Once the deadline of every call has passed. */
    public void judge() {
        conclude(checkThroughput());
    }

    /**
     * In place of {@link #judge}, where calls differ in their costs, so that there is no capacity in calls.
     *
     * @param leastPercent of the time, which the state machine must spend on calls that are answered
     */
    public void judgeLightCallers(int leastPercent) {
        List<Operation> judged = Stream.concat(record.light.stream(), record.ofBystander.stream())
                .filter(call -> !call.isLost() && !isInOutage(call))
                .toList();
        long failed = judged.stream().filter(call -> !call.isApplied()).count();
        require(
                failed == 0 || failed * CALLS_PER_LIGHT_FAILURE < judged.size(),
                failed + " of " + judged.size() + " light calls failed");
        long workNs = record.costly.stream()
                .filter(each -> isAnswered(each.call()))
                .mapToLong(LoadRecord.Costly::costNs)
                .sum();
        long percent = 100 * workNs / Math.max(1, servingNs());
        String work = percent + " % of the time went into costly calls that were answered";
        require(percent >= leastPercent || record.costly.isEmpty(), "only " + work);
        conclude(work + ", light callers " + LoadRecord.outcomesOf(record.light.stream())
                + checkMedians("the light callers'", record.light));
    }

    /** @return their figures */
    private String checkMedians(String whose, List<Operation> calls) {
        StringBuilder figures = new StringBuilder();
        for (Operation.Kind kind : Operation.Kind.values()) {
            long medianNs = LoadRecord.latencyNs(calls, kind, untilNs, 50);
            require(medianNs < BYSTANDER_NS + roundNs, whose + " median for a " + kind + " is " + inMs(medianNs));
            figures.append(", ").append(kind).append(" median ").append(inMs(medianNs));
        }
        return figures.toString();
    }

    private void conclude(String throughput) {
        broken.addAll(0, record.firstDefects());
        String figures = throughput + ", " + checkRecovery() + ", " + record.summary(untilNs) + gains;
        checkOutcomes();
        checkMedians("the bystander's", record.ofBystander);
        require(record.elections.size() <= record.outages.size() + preferredReturns(), "the lead did not stay");
        require(record.backlogNs <= FAILOVER_NS + roundNs, "the majority fell " + inMs(record.backlogNs) + " behind");
        record.outages.forEach(this::checkFailover);
        record.conclude(NAME, broken, figures);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            broken.add(otherwise);
        }
    }

    private long servingNs() {
        // The first answer needs a session, and then its own round.
        long servingNs = untilNs - record.sinceNs - 2 * roundNs;
        for (LoadRecord.Outage outage : record.outages) {
            servingNs -= Math.min(outage.untilNs, untilNs) - Math.min(outage.fromNs, untilNs);
        }
        for (LoadRecord.Restart restart : record.restarts) {
            // A member can only gain while the others work below the capacity.
            servingNs -= Math.max(0, untilNs - restart.atNs() + SECOND) * CATCH_UP_PERCENT / 100;
        }
        return Math.max(0, servingNs);
    }

    private boolean isAnswered(Operation call) {
        return record.isInTime(call) && call.endedNs() <= untilNs;
    }

    /** If the plan names no capacity, the rate of answers. */
    private long capacity() {
        return perSecond > 0
                ? perSecond
                : record.calls().filter(this::isAnswered).count() * SECOND / Math.max(1, servingNs());
    }

    private String checkThroughput() {
        // Reads use none of a capacity for commands.
        boolean countsReads = record.offered.stream().anyMatch(call -> call.kind() == Operation.Kind.QUERY);
        List<Operation> calls = record.calls()
                .filter(call -> countsReads || call.kind() == Operation.Kind.COMMAND)
                .toList();
        long possible = perSecond * servingNs() / SECOND;
        long made = calls.stream()
                .filter(call -> call.invokedNs() < untilNs - roundNs)
                .count();
        long answered = calls.stream().filter(this::isAnswered).count();
        long percent = 100 * answered / Math.max(1, Math.min(possible, made));
        String figure = percent + " % of " + (made < possible ? "the load" : "the capacity") + " answered in time";
        require(percent >= LEAST_PERCENT || Math.min(possible, made) == 0, "only " + figure);
        return figure;
    }

    private String checkRecovery() {
        long lastNs = record.failures()
                .filter(call -> !call.isOpen())
                .mapToLong(Operation::endedNs)
                .reduce(untilNs, Math::max);
        String figure = "calls failed for " + inMs(lastNs - untilNs) + " after the overload";
        require(lastNs - untilNs <= record.timeoutNs + TURN_NS, figure);
        return figure;
    }

    private void checkOutcomes() {
        Map<String, Long> others = LoadRecord.outcomesOf(record.failures()
                .filter(call -> !call.isUnknown() && !BUSY.equals(call.outcome()) && !isInOutage(call)));
        require(others.isEmpty(), "calls were refused for other reasons than BUSY: " + others);
        // The callers that replace those of a killed leader have no sign of overload, and send all that they are given.
        Set<SimClient> replaced =
                record.calls().filter(Operation::isLost).map(Operation::client).collect(Collectors.toSet());
        List<Operation> judged = record.failures()
                .filter(call -> call.isUnknown() && !(replaced.contains(call.client()) && beginsInOutage(call)))
                .toList();
        long unknown = judged.size();
        long atKills = judged.stream().filter(this::isInOutage).count();
        // No more can be in flight to a leader than it could answer in the time that a failover may add.
        long inFlight = record.outages.size() * capacity() * (FAILOVER_NS + roundNs) / SECOND;
        long calls = record.calls().count();
        require(
                (unknown - Math.min(atKills, inFlight)) * CALLS_PER_UNKNOWN <= calls,
                unknown + " of " + calls + " calls are Unknown");
    }

    private boolean beginsInOutage(Operation call) {
        return record.outages.stream().anyMatch(outage -> outage.overlaps(call.invokedNs(), call.invokedNs()));
    }

    private boolean isInOutage(Operation call) {
        return record.outages.stream().anyMatch(outage -> outage.overlaps(call.invokedNs(), call.endedNs()));
    }

    /** A preferred member may get the lead back after its restart. */
    private long preferredReturns() {
        return record.restarts.stream()
                .filter(restart -> isPreferred(restart.node()))
                .filter(restart -> record.elections.stream()
                        .anyMatch(
                                election -> election.leader() == restart.node().id()))
                .count();
    }

    private static boolean isPreferred(Node node) {
        return node.membership().find(node.id()) instanceof Member own
                && node.membership().voters().stream().anyMatch(other -> other.priority() < own.priority());
    }

    /**
     * Without load, the first campaign begins one election timeout after the kill, and each split vote adds up to two. The pre-vote, the vote, the first entry
     * and the call then need a round each.
     */
    private void checkFailover(LoadRecord.Outage outage) {
        long electionNs = record.simulation.options().node().raft().electionTimeoutNs();
        long limitNs = electionNs * (2 * Math.max(1, outage.terms) - 1) + TURN_NS + 4 * roundNs + FAILOVER_NS;
        long tookNs = outage.untilNs == NEVER ? NEVER : outage.untilNs - outage.fromNs;
        require(tookNs <= limitNs, "a failover took " + inMs(tookNs) + ", more than " + inMs(limitNs));
    }

    /** At the end of the overload. */
    private void checkGain(LoadRecord.Restart restart) {
        if (untilNs - restart.atNs() < LEAST_GAIN_NS || !restart.node().isUp()) {
            return;
        }
        Node node = restart.node();
        require(
                untilNs - restart.atNs() < JOIN_NS
                        || node.membership().voters().stream().anyMatch(voter -> voter.id() == node.id()),
                node + " has not become a voter");
        long lag = record.lagOf(restart.node());
        long meanwhile = record.highestApplied() - restart.highestApplied();
        String figure = "the lag of the restarted " + restart.node() + " went from " + restart.lag() + " to " + lag
                + " in " + meanwhile + " entries";
        gains.append(", ").append(figure);
        boolean isCurrent = lag <= capacity() * (BYSTANDER_NS + roundNs) / SECOND;
        require(isCurrent || 100 * (restart.lag() - lag) >= LEAST_GAIN_PERCENT * meanwhile, figure);
    }
}
