package io.balsa.internal.request;

import io.balsa.api.ClusterRefusal;
import io.balsa.api.Reason;
import io.balsa.api.StateMachineSchema;
import io.balsa.codec.EntryType;
import io.balsa.internal.core.Raft;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.VersionInForce;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.CarrierSafeLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A replica's part in an upgrade of the state machine (Rule 73): it reports its code, takes the operator's hold, and knows which members
 * are behind. A replica without a schema or a version has none until it needs one. Loop thread.
 */
public final class Upgrades {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");

    final SchemaEntries entries;

    private final List<Hold> holds = new ArrayList<>();
    private final LoopContext context;
    private final Raft raft;
    private final Service service;
    private final MemberVersions versions;
    private final Answers answers;
    private final MemberCode own;

    /** Null while nothing is known to differ. */
    private @Nullable CodeReports reports;

    /** An entry that was applied since the last poll, such as a release, may allow the upgrade. */
    private long polledIndex;

    /** A request to hold or release, whose entry is not applied yet. */
    private record Hold(long index, long term, TrackedRequest from, TimeResets.Reply reply) {}

    Upgrades(LoopContext context, Service service, MemberVersions versions, Answers answers) {
        this.context = context;
        this.raft = context.raft();
        this.service = service;
        this.versions = versions;
        this.answers = answers;
        StateMachineSchema schema = service.schemas().own();
        this.own = MemberCode.of(service.version().own(), schema == null ? null : schema.text());
        this.entries = new SchemaEntries(context, service, this);
        service.explainUpgradesWith(this::obstacle);
    }

    static boolean areNeededBy(Service service) {
        return service.schemas().own() != null
                || service.version().own() > 0
                || service.version().isHeld()
                || service.isOutdated();
    }

    public void onReport(ReceivedFrame received, DirectBuffer frame) {
        reports().onReport(received, frame);
        entries.onReport();
    }

    boolean isOutdated(int member) {
        return reports != null && reports.isOutdated(member);
    }

    CodeReports reports() {
        reports = reports == null ? new CodeReports(context, service, versions, own) : reports;
        return reports;
    }

    /** Once a turn, before requests are taken. */
    void poll() {
        boolean hasLog = context.isLeader() || raft.commitIndex() > 1;
        if (service.isOutdated() || (hasLog && !isOwnCommitted())) {
            reports().announce();
        }
        entries.poll();
        polledIndex = service.reachedIndex();
    }

    /** Once a turn, after entries were applied. */
    void afterApplying() {
        answerHolds();
        if (service.isOutdated() && reports().onOutdated()) {
            log(
                    System.Logger.Level.ERROR,
                    "still votes and stores the log, but applies nothing until it is upgraded: "
                            + service.version().outdatedReason());
        }
    }

    /** Whether this node's version and schema are the last that it knows to be committed. */
    boolean isOwnCommitted() {
        return own.version() == service.version().committed()
                && (own.schema().isEmpty()
                        || own.schema().equals(service.schemas().committed()));
    }

    /** On a leader that has applied the earlier terms: whether the log may end with a hold. */
    boolean isHeld() {
        return service.version().isHeld() || !holds.isEmpty();
    }

    /** As {@link #isHeld}, for this node's schema. */
    boolean isSchemaHeld() {
        return service.schemas().isOwnHeldBack() || !holds.isEmpty();
    }

    void warnOfBreakingChange() {
        log(System.Logger.Level.WARNING, "takes no commands until its breaking change is in force: " + obstacle());
    }

    private void log(System.Logger.Level level, String event) {
        String message = "node " + raft.envelope().nodeId() + " of group "
                + raft.envelope().groupId() + " " + event;
        LOG.log(level, message);
    }

    /** Appends an {@code UPGRADE} entry, and returns as {@link Raft#append} does. */
    long append(DirectBuffer payload) {
        raft.origin(0, 0, context.clock().stampMs());
        return raft.append(EntryType.UPGRADE, payload, 0, payload.capacity());
    }

    /** Takes the operator's request on the leader. */
    void hold(TrackedRequest from, boolean isHeld, TimeResets.Reply reply) {
        if (!raft.takesCommands()) {
            reply.send(from, ClusterRefusal.TRANSFER_UNDER_WAY);
        } else {
            long index = append(VersionInForce.hold(isHeld));
            if (index < 0) {
                from.answer(to -> answers.notAppended(to, Reason.BUSY));
            } else {
                holds.add(new Hold(index, raft.term(), from, reply));
            }
        }
    }

    /** Answers the requests whose entries are applied, or whose leadership has ended. */
    private void answerHolds() {
        while (!holds.isEmpty()) {
            Hold hold = holds.getFirst();
            if (!context.isLeader() || raft.term() != hold.term) {
                hold.from.answer(to -> answers.unknown(to, Reason.LEADER_LOST));
            } else if (service.reachedIndex() >= hold.index) {
                hold.reply.send(hold.from, null);
            } else {
                return;
            }
            holds.removeFirst();
        }
    }

    /** A group may sleep while a member is behind, because the restart of that member wakes its leader. */
    boolean isIdle() {
        return !context.isLeader()
                || isOwnCommitted()
                || (polledIndex == service.reachedIndex() && !reports().isIncomplete());
    }

    /** When a sleeping leader needs a turn, to end its wait for a member that is down; {@link Long#MAX_VALUE} for never. */
    long msUntilTurn() {
        long untilNs =
                reports == null || !context.isLeader() || isOwnCommitted() ? Long.MAX_VALUE : reports.untilNextLookNs();
        return untilNs == Long.MAX_VALUE ? untilNs : TimeUnit.NANOSECONDS.toMillis(untilNs) + 1;
    }

    /** Whether no request waits. */
    boolean isQuiet() {
        return holds.isEmpty();
    }

    void releaseBuffers() {
        if (reports != null
                && isOwnCommitted()
                && !service.isOutdated()
                && reports.otherCode().isEmpty()) {
            reports = null;
        }
    }

    /** The awaited members that lack the newest code of which this node knows. */
    List<Integer> membersBehind() {
        if (reports == null) {
            return List.of();
        }
        MemberCode newest = own;
        for (MemberCode other : reports.otherCode()) {
            if (isNewer(other) && other.version() >= newest.version()) {
                newest = other;
            }
        }
        // Members that have what is in force do not report it.
        return newest.equals(own) && isOwnCommitted() ? List.of() : reports.lacking(newest);
    }

    private boolean isNewer(MemberCode other) {
        StateMachineSchema schema = service.schemas().own();
        if (other.version() != own.version() || schema == null) {
            return other.version() > own.version();
        }
        // Of two schemas that cannot be ordered, the one that has never been in force is the newer.
        if (service.schemas().wasInForce(other.schema())
                && !service.schemas().wasInForce(own.schema())
                && schema.changeFrom(other.schema()) == StateMachineSchema.Change.REPLACES) {
            return false;
        }
        return (!other.schema().isEmpty() && !schema.isSuccessorOf(other.schema()))
                || (service.schemas().wasInForce(own.schema())
                        && !service.schemas().wasInForce(other.schema()));
    }

    private String obstacle() {
        List<Integer> behind = membersBehind();
        StringJoiner obstacles = new StringJoiner(", and ");
        if (behind.size() == 1) {
            obstacles.add("member " + behind.getFirst() + " is not upgraded");
        } else if (!behind.isEmpty()) {
            StringJoiner ids = new StringJoiner(", ", "members ", " are not upgraded");
            behind.forEach(id -> ids.add(id.toString()));
            obstacles.add(ids.toString());
        }
        for (int member : behind) {
            if (raft.members().isSilent(member)) {
                obstacles.add("member " + member + " is down and is awaited for up to "
                        + Math.ceilDiv(context.raftConfig().changes().upgradeWaitNs(), TimeUnit.SECONDS.toNanos(1))
                        + " s (balsa.raft.upgrade-wait)");
            }
        }
        if (service.version().isHeld()) {
            obstacles.add("the upgrade is held");
        }
        return obstacles.toString();
    }
}
