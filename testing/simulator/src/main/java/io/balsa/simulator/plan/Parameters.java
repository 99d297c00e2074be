package io.balsa.simulator.plan;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.StateMachine;
import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.config.SessionConfig;
import io.balsa.config.SnapshotConfig;
import io.balsa.journal.Durability;
import io.balsa.journal.JournalConfig;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Range;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.Timing;
import io.balsa.simulator.machine.Chance;
import io.balsa.spi.EntryFrame;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.agrona.BitUtil;
import org.jspecify.annotations.Nullable;

/** A value for every {@link Parameter}. Immutable. */
public final class Parameters {
    /** The simplest. */
    public static final Parameters SIMPLEST = new Parameters(Map.of());

    static final long US = 1_000;
    static final long MS = 1_000_000;

    private static final int KIB = 1024;
    private static final long CATCH_UP_WINDOW_NS = 2_000_000_000L;
    private static final int FEW_COMMANDS = 32;
    private static final int FEW_EVENTS_BYTES = 16 * KIB;
    private static final int LEAST_RING_BYTES = 16 * KIB;
    /** So many of the longest commands, and what the ring adds to each. */
    private static final int RING_COMMANDS = 8;

    private static final int RING_OVERHEAD = 128;
    // With DEFAULT_LIMITS: less than the defaults, which every simulated process would allocate, but enough for seconds
    // of load.
    private static final int AMPLE_RING_BYTES = 1 << 21;
    private static final int AMPLE_TAIL_BYTES_LOG2 = 22;
    private static final int AMPLE_TAIL_ENTRIES_LOG2 = 14;

    private static final int RECORD_OVERHEAD = KIB;

    private static final int STYLE = 1;
    private static final int STYLES = 16;
    private static final int BY_REFERENCE = 0;
    private static final int LAST_TIGHT = 3;
    /** Room for the remote clients that actions add to those of the load. */
    private static final int FURTHER_CLIENTS = 16;

    private static final int PERCENT = 100;
    // In election timeouts.
    private static final int LEARNER_TIMEOUTS = 30;
    private static final int LEARNER_SILENCES = 6;
    private static final int PRIORITY_DELAYS = 10;
    private static final int UPGRADE_WAITS = 8;

    private static final Set<Parameter> MORE_IS_SLOWER =
            EnumSet.of(Parameter.ELECTION_MS, Parameter.TICK_US, Parameter.SUBMIT_MS);
    private static final Set<Parameter> LESS_IS_SLOWER = EnumSet.of(Parameter.APPEND_BYTES, Parameter.APPLIES_PER_TURN);

    /** What is so small in some plans that the load alone fills it: then who is held up has to go on again. */
    private static final Set<Parameter> SOON_FULL =
            EnumSet.of(Parameter.WINDOW_MESSAGES, Parameter.WINDOW_BYTES, Parameter.UNCOMMITTED_BYTES);

    private static final Set<Parameter> LIMITS = EnumSet.of(
            Parameter.APPEND_BYTES,
            Parameter.WINDOW_MESSAGES,
            Parameter.WINDOW_BYTES,
            Parameter.UNCOMMITTED_BYTES,
            Parameter.FRAMES_PER_TURN,
            Parameter.COMMANDS_PER_TURN,
            Parameter.APPLIES_PER_TURN,
            Parameter.PENDING_CALLS,
            Parameter.PENDING_READS);

    private final EnumMap<Parameter, Integer> values = new EnumMap<>(Parameter.class);

    private Parameters(Map<Parameter, Integer> given) {
        values.putAll(given);
    }

    public static Parameters draw(Chance chance) {
        EnumMap<Parameter, Integer> drawn = new EnumMap<>(Parameter.class);
        for (Parameter parameter : Parameter.values()) {
            if (!Parameter.APART.contains(parameter)) {
                drawn.put(parameter, parameter.draw(chance));
            }
        }
        Chance own = chance.branch(STYLE);
        int style = own.below(STYLES);
        if (style == BY_REFERENCE) {
            drawn.putAll(Reference.SETTINGS);
        } else if (style <= LAST_TIGHT) {
            SOON_FULL.forEach(parameter -> drawn.put(parameter, parameter.drawSmall(own)));
        }
        return new Parameters(drawn);
    }

    /** Whether times, windows and limits are those of the default configuration. */
    public boolean hasDefaultSettings() {
        return Reference.SETTINGS.entrySet().stream().allMatch(setting -> get(setting.getKey()) == setting.getValue());
    }

    /** These parameters, with the times, windows and limits of the default configuration. */
    public Parameters withDefaultSettings() {
        Parameters changed = this;
        for (Map.Entry<Parameter, Integer> setting : Reference.SETTINGS.entrySet()) {
            changed = changed.with(setting.getKey(), setting.getValue());
        }
        return changed;
    }

    /** Whether the plan has {@link Parameter#DEFAULT_LIMITS}. */
    public boolean hasDefaultLimits() {
        return get(Parameter.DEFAULT_LIMITS) != 0;
    }

    private Parameters withLimitsInForce() {
        if (!hasDefaultLimits()) {
            return this;
        }
        Parameters changed = with(Parameter.TAIL_BYTES_LOG2, AMPLE_TAIL_BYTES_LOG2)
                .with(Parameter.TAIL_ENTRIES_LOG2, AMPLE_TAIL_ENTRIES_LOG2);
        LIMITS.forEach(limit -> changed.values.put(limit, Reference.SETTINGS.get(limit)));
        return changed;
    }

    /** The value of a parameter. */
    public int get(Parameter parameter) {
        return values.getOrDefault(parameter, parameter.simplest());
    }

    /** The same with another value. */
    public Parameters with(Parameter parameter, int value) {
        Parameters changed = new Parameters(values);
        changed.values.put(parameter, value);
        return changed;
    }

    public long ns(Parameter ofMs) {
        return get(ofMs) * MS;
    }

    public long us(Parameter ofUs) {
        return get(ofUs) * US;
    }

    /** What is worse of both, of all that liveness takes its time from. */
    Parameters slower(Parameters other) {
        Parameters slower = new Parameters(values);
        for (Parameter parameter : MORE_IS_SLOWER) {
            slower.values.put(parameter, Math.max(get(parameter), other.get(parameter)));
        }
        for (Parameter parameter : LESS_IS_SLOWER) {
            slower.values.put(parameter, Math.min(get(parameter), other.get(parameter)));
        }
        return slower;
    }

    /** What is simulated. */
    public SimulationOptions options() {
        return SimulationOptions.of(get(Parameter.NODES))
                .members(founders())
                .bare()
                .segmentBytes(segmentBytes())
                .node(nodeOptions(this))
                .timing(timing());
    }

    private Membership founders() {
        List<Member> voters = new ArrayList<>();
        int digits = get(Parameter.PRIORITIES);
        for (int id = get(Parameter.NODES); id >= 1; id--, digits /= 10) {
            Member usual = SimulationOptions.member(id);
            voters.addFirst(new Member(id, usual.address(), usual.priority() + digits % 10));
        }
        return Membership.of(voters);
    }

    /** For how long all members must have run a new release before the cluster raises its version. */
    public long upgradeWaitNs() {
        return UPGRADE_WAITS * ns(Parameter.ELECTION_MS);
    }

    /** As drawn, or more when two of the longest records need it. */
    int segmentBytes() {
        return Math.max(get(Parameter.SEGMENT_BYTES), 2 * recordBytes());
    }

    private int recordBytes() {
        return Math.max(
                JournalConfig.MIN_RECORD_LENGTH,
                BitUtil.findNextPositivePowerOfTwo(get(Parameter.COMMAND_BYTES) + RECORD_OVERHEAD));
    }

    /** How a node of such a cluster is configured that has some settings of its own. */
    NodeOptions nodeOptions(Parameters given) {
        Parameters own = given.withLimitsInForce();
        Durability durability = own.get(Parameter.PAGE_CACHE) == 0 ? Durability.FSYNC : Durability.PAGE_CACHE;
        return NodeOptions.DEFAULT
                .raft(own.raft((get(Parameter.OWN_HEARTBEATS) == 0 ? this : own).ns(Parameter.ELECTION_MS)))
                .limits(own.limits())
                .maxRecordLength(recordBytes())
                .durability(durability)
                .snapshots(snapshots())
                .sessions(sessions())
                .stateMachine(this::stateMachine);
    }

    private SessionConfig sessions() {
        SessionConfig usual = SessionConfig.DEFAULT;
        int messageBytes = get(Parameter.MESSAGE_BYTES);
        return new SessionConfig(
                get(Parameter.SESSION_MS) == 0 ? usual.timeoutNs() : ns(Parameter.SESSION_MS),
                get(Parameter.MAX_SESSIONS) == 0 ? usual.maxOpen() : get(Parameter.MAX_SESSIONS),
                get(Parameter.RESERVED_PERCENT) == 0 ? usual.maxCommands() : FEW_COMMANDS,
                usual.maxResultBytes(),
                messageBytes == 0
                        ? usual.messages()
                        : new SessionConfig.Messages(
                                messageBytes / 16, usual.messages().queueBytes(), messageBytes),
                usual.maxTotalResultBytes());
    }

    private StateMachine stateMachine() {
        boolean discards = get(Parameter.DISCARDS_STATE) != 0;
        boolean pauses = get(Parameter.SNAPSHOT_PAUSES) != 0;
        boolean isLong = get(Parameter.LONG_OUTPUT) != 0;
        int topics = get(Parameter.TOPICS);
        StateMachine machine = topics == 0
                ? plainStateMachine()
                : new Publisher(plainStateMachine(), topics, get(Parameter.SWEEP_EVENTS));
        StateMachine sized = discards || pauses || isLong || get(Parameter.RESULT_BYTES) != 0
                ? new LargeState(machine, discards, pauses, isLong)
                : machine;
        return get(Parameter.ROLLBACKS) == 0 ? sized : new Thrower(sized);
    }

    private StateMachine plainStateMachine() {
        int filling = get(Parameter.SNAPSHOT_FILL_BYTES);
        if (get(Parameter.MESSAGES) != 0) {
            return new Letters(
                    filling,
                    get(Parameter.CLIENT_RESTARTS) != 0,
                    get(Parameter.LONG_OUTPUT) != 0,
                    get(Parameter.EVICTED_PERCENT),
                    get(Parameter.MESSAGE_BURST));
        }
        return get(Parameter.SESSIONS) == 0 ? new Registers(filling) : new Alarms(filling);
    }

    private @Nullable SnapshotConfig snapshots() {
        int logBytes = get(Parameter.SNAPSHOT_LOG_BYTES);
        if (logBytes == 0) {
            return null;
        }
        SnapshotConfig.Builder config = SnapshotConfig.builder()
                .minLogBytes(logBytes)
                .logToStatePercent(0)
                .transferRate(get(Parameter.SNAPSHOT_RATE))
                .minFreeBytes(0);
        int catchUpBytes = get(Parameter.CATCH_UP_BYTES);
        if (catchUpBytes > 0) {
            return config.maxCursorLagBytes(0)
                    .maxCatchUpLogBytes(catchUpBytes)
                    .catchUpWindowNs(CATCH_UP_WINDOW_NS)
                    .build();
        }
        return config.maxCursorLagBytes(get(Parameter.FEED) == 2 ? logBytes : Integer.MAX_VALUE)
                .build();
    }

    /** The heartbeat interval is a part of that election timeout, which its own may exceed. */
    private RaftConfig raft(long pacingElectionNs) {
        long electionNs = ns(Parameter.ELECTION_MS);
        int appendBytes = get(Parameter.APPEND_BYTES);
        return RaftConfig.builder()
                .electionTimeoutNs(electionNs)
                .heartbeatIntervalNs(pacingElectionNs * get(Parameter.HEARTBEAT_PERCENT) / PERCENT)
                .commitNoticeDelayNs(us(Parameter.COMMIT_NOTICE_US))
                .journalStallNs(electionNs * get(Parameter.STALL_LIMIT_TIMES))
                .maxAppendBytes(appendBytes)
                .windowMessages(get(Parameter.WINDOW_MESSAGES))
                .windowBytes(Math.max(appendBytes, get(Parameter.WINDOW_BYTES)))
                .maxUncommittedBytes(uncommittedBytes())
                .tailBytes(tailBytes())
                .tailEntries(1 << get(Parameter.TAIL_ENTRIES_LOG2))
                .changes(changes(electionNs))
                .leaseClockDriftNs(us(Parameter.LEASE_DRIFT_PPM))
                .maxClockSkewNs(ns(Parameter.CLOCK_SKEW_MS))
                .build();
    }

    /** A leader gives way for its slow disk only in plans that name a priority delay, which are those about who leads. */
    private RaftConfig.Changes changes(long electionNs) {
        RaftConfig.Changes usual = RaftConfig.Changes.USUAL;
        boolean namesDelay = get(Parameter.PRIORITY_DELAY_MS) != 0;
        return new RaftConfig.Changes(
                get(Parameter.DEFAULT_LIMITS) != 0 ? usual.learnerTimeoutNs() : LEARNER_TIMEOUTS * electionNs,
                LEARNER_SILENCES * electionNs,
                namesDelay ? ns(Parameter.PRIORITY_DELAY_MS) : PRIORITY_DELAYS * electionNs,
                LEARNER_SILENCES * electionNs,
                namesDelay ? usual.slowDiskNs() : 0,
                get(Parameter.BOOTSTRAP_WAIT_TIMES) * electionNs,
                usual.upgradeWaitNs(),
                usual.lostMemberContactNs());
    }

    /** As drawn, or more: a file whose longest command could never be appended is refused. */
    private int uncommittedBytes() {
        return Math.max(get(Parameter.UNCOMMITTED_BYTES), EntryFrame.frameLength(get(Parameter.COMMAND_BYTES)));
    }

    /** Holds the longest append and the longest command twice. */
    private int tailBytes() {
        int longest = get(Parameter.APPEND_BYTES) + EntryFrame.frameLength(get(Parameter.COMMAND_BYTES));
        return Math.max(1 << get(Parameter.TAIL_BYTES_LOG2), BitUtil.findNextPositivePowerOfTwo(2 * longest));
    }

    private int ringBytes() {
        int bytes = RING_COMMANDS * (get(Parameter.COMMAND_BYTES) + RING_OVERHEAD);
        return Math.max(
                hasDefaultLimits() ? AMPLE_RING_BYTES : LEAST_RING_BYTES, BitUtil.findNextPositivePowerOfTwo(bytes));
    }

    private LimitsConfig limits() {
        long submitNs = ns(Parameter.SUBMIT_MS);
        LimitsConfig.Builder limits = LimitsConfig.builder();
        if (get(Parameter.FEED_EVENTS) == 2) {
            limits.maxFeedEventBytes(FEW_EVENTS_BYTES);
        }
        return limits.maxCommandLength(get(Parameter.COMMAND_BYTES))
                .maxResultLength(
                        get(get(Parameter.RESULT_BYTES) == 0 ? Parameter.COMMAND_BYTES : Parameter.RESULT_BYTES))
                .submitRingBytes(ringBytes())
                .maxPendingCalls(get(Parameter.PENDING_CALLS))
                .maxPendingReads(get(Parameter.PENDING_READS))
                .maxClients(
                        hasDefaultLimits()
                                ? Reference.config().limits().maxClients()
                                : get(Parameter.CLIENTS) + FURTHER_CLIENTS)
                .framesPerTurn(get(Parameter.FRAMES_PER_TURN))
                .commandsPerTurn(get(Parameter.COMMANDS_PER_TURN))
                .appliesPerTurn(get(Parameter.APPLIES_PER_TURN))
                .submitTimeoutNs(submitNs)
                .closeTimeoutNs(submitNs)
                .backlogs(
                        get(Parameter.RESULT_BYTES) == 0
                                ? LimitsConfig.Backlogs.behind(ringBytes())
                                : Reference.config().limits().backlogs())
                .build();
    }

    private Timing timing() {
        Timing usual = Timing.DEFAULT;
        long tickNs = us(Parameter.TICK_US);
        long delayNs = us(Parameter.MIN_DELAY_US);
        long syncNs = us(Parameter.MAX_SYNC_US);
        return new Timing(
                new Range(tickNs, tickNs),
                usual.reaction(),
                usual.turn(),
                new Range(delayNs, delayNs + us(Parameter.DELAY_SPREAD_US)),
                new Range(Math.min(syncNs, usual.sync().minNs()), syncNs),
                usual.read());
    }

    /** Those that are not simplest: {@code nodes=5 keys=1}. */
    @Override
    public String toString() {
        StringJoiner words = new StringJoiner(" ");
        values.forEach((parameter, value) -> {
            if (value != parameter.simplest()) {
                words.add(parameter.word() + "=" + value);
            }
        });
        return words.toString();
    }
}
