package io.balsa.simulator.plan;

import io.balsa.simulator.frame.WireVersions;
import io.balsa.simulator.machine.Chance;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A number that shapes a run. Each has a simplest value, which shrinking goes back to, and bounds to be drawn within. */
public enum Parameter {
    /** Members of the cluster, all voters. */
    NODES(3, 1, 7),
    /** How long faults happen. */
    SAFETY_MS(30_000, 20_000, 40_000),
    ELECTION_MS(500, 150, 1_000),
    /** Part of the election timeout. */
    HEARTBEAT_PERCENT(20, 5, 45),
    /** Times the election timeout. */
    STALL_LIMIT_TIMES(4, 1, 8),
    /** Whole octaves: that of the least number would otherwise hold little but that number, and be drawn as often as any. */
    TICK_US(20_000, 1_024, 40_000),
    MIN_DELAY_US(50, 10, 2_000),
    /** Beyond the least delay. */
    DELAY_SPREAD_US(450, 0, 20_000),
    MAX_SYNC_US(2_000, 20, 20_000),
    /** Entries of one AppendEntries; 1 is one entry. */
    APPEND_BYTES(16_384, 1, 65_536),
    WINDOW_MESSAGES(64, 1, 1_024),
    WINDOW_BYTES(65_536, 1, 1_048_576),
    UNCOMMITTED_BYTES(65_536, 256, 67_108_864),
    /** As a power of two. */
    TAIL_ENTRIES_LOG2(10, 6, 12),
    SEGMENT_BYTES(32_768, 8_192, 262_144),
    FRAMES_PER_TURN(64, 1, 1_024),
    COMMANDS_PER_TURN(256, 1, 4_096),
    APPLIES_PER_TURN(256, 1, 4_096),
    PENDING_CALLS(256, 1, 4_096),
    PENDING_READS(256, 1, 4_096),
    /** How long a node tries before it answers that it does not know. */
    SUBMIT_MS(5_000, 500, 5_000),
    /** 1: acknowledged when the operating system has it; then plans have no power cuts. */
    PAGE_CACHE(0, 0, 1),
    CLIENTS(4, 1, 16),
    KEYS(3, 1, 8),
    /** Between two calls of a client, on average; they come in bursts. */
    THINK_MS(500, 50, 4_000),
    READ_PERCENT(50, 0, 90),
    /** Calls that a client has open at a time. */
    IN_FLIGHT(1, 1, 8),
    /** Of the clients: in processes of their own, and find the leader over the network. */
    REMOTE_PERCENT(0, 0, 100),
    /** Of the refused calls: tried once more. */
    RETRY_PERCENT(0, 0, 100),
    /** Of the calls: not of the usual length but of any, from a byte to more than is allowed. */
    LENGTHS_PERCENT(0, 0, 100),
    /** Of the times at which a client that has calls open looks after them: it gives one up. */
    CANCEL_PERCENT(0, 0, 5),
    /** As a power of two; more when the longest append or command needs it. */
    TAIL_BYTES_LOG2(16, 16, 18),
    /** Of the longest command, query and result. */
    COMMAND_BYTES(1_024, 64, 8_192),
    /** 1: clients go on calling while something stays wrong, for a while. */
    STANDING_LOAD(0, 0, 1),
    /** How long a leader without entries to send keeps a commit index to itself. */
    COMMIT_NOTICE_US(0, 0, 100_000),
    /** Of log behind a snapshot, before the next is taken; 0: nodes keep none. */
    SNAPSHOT_LOG_BYTES(0, 0, 32_768),
    /** Bytes that a node sends of its snapshots in a second. */
    SNAPSHOT_RATE(1_048_576, 10_000, 16_777_216),
    /** Of each snapshot, beside the registers: a long one travels in many parts. */
    SNAPSHOT_FILL_BYTES(0, 0, 524_288),
    /** The longest that one piece of work with a snapshot takes. */
    SNAPSHOT_WORK_US(1_000, 10, 500_000),
    /** 1: commands are sent again, and take effect once. */
    SESSIONS(0, 0, 1),
    /** By how many millionths one clock may be faster than another for leases to hold; 0: no leases. */
    LEASE_DRIFT_PPM(0, 0, 200_000),
    /** 1: the state machine sends messages to sessions, if there are any. */
    MESSAGES(0, 0, 1),
    /** A leader's clock that is further from the majority's is not written to the log: 0 for no limit, else 1,000 or more. */
    CLOCK_SKEW_MS(0, 0, 5_000),
    /** After which a session without commands ends; 0: the default, which outlasts a run. */
    SESSION_MS(0, 0, 30_000),
    /** Times the election timeout: how long empty nodes wait for all members before a majority founds the cluster. */
    BOOTSTRAP_WAIT_TIMES(1, 0, 20),
    /**
     * A mistake of an operator, played on another cluster after the run. 1: grown by editing the files; 2: restored from different
     * backups; 3: founded again without one node; 4: restored again without one node; 5: a majority starts without its disks; 0: none.
     * 6 is no mistake: a cluster with readers is restored. 7: the founder of a grown cluster starts without its disk.
     */
    PROVISIONING(0, 0, 7),
    /** 1: the state machine discards its state before it reads another member's snapshot. */
    DISCARDS_STATE(0, 0, 1),
    /** The interval in which nodes compare their state machines: 0 for never, else 10 or more. */
    CHECK_MS(0, 0, 2_000),
    /** So many nodes, from node 1 on, have a journal that stores no batches until they are upgraded. */
    OLD_NODES(0, 0, 7),
    /** 1: readers follow the feed, one with a cursor; 2: and that holds only as much log as lies between two snapshots. */
    FEED(0, 0, 2),
    /** 1: most of those readers ask for events; 2: and nodes have little memory for those, so that their files are short. */
    FEED_EVENTS(0, 0, 2),
    /** 1: remote clients restart, keep and resume sessions, ask by command ids, and read stale state. */
    CLIENT_RESTARTS(0, 0, 1),
    /** 1: with sessions, clients and bursts make most of their calls in streams, and resume those that break. */
    STREAMS(0, 0, 1),
    /** Of the calls in streams: a command that the state machine rejects comes before it. */
    REJECTED_PERCENT(0, 0, 10),
    /** Of the calls: its client reserves an id, or uses one. Above 0, sessions have room for only a few commands. */
    RESERVED_PERCENT(0, 0, 30),
    /** 1: some results and messages exceed their limits, which differ between the members. 2: they do not, but each member has room for only a few results. */
    LONG_OUTPUT(0, 0, 2),
    /** Of the commands, timers and session events: the state machine evicts a session. Above 0 it also broadcasts. Needs messages. */
    EVICTED_PERCENT(0, 0, 10),
    /** {@code balsa.journal.max-sync-delay}: how long a leader may hold entries. */
    SYNC_DELAY_US(0, 200, 20_000),
    /** {@code balsa.sessions.max-open}; 0: the default. */
    MAX_SESSIONS(0, 0, 4),
    /** When the steady load begins. */
    FIRST_CALL_MS(0, 0, 4_000),
    /** 1: the cluster goes from plain text to required TLS; 2: it requires TLS from the start. Clients change certificates. */
    IDENTITIES(0, 0, 2),
    /** 1: applying pauses while a snapshot is written. */
    SNAPSHOT_PAUSES(0, 0, 1),
    /** The most log that is kept for a member, which must gain every 2 s. Cursors then hold none. 0: the defaults. */
    CATCH_UP_BYTES(0, 0, 16_777_216),
    /** Of the turns: the node or client releases its buffers afterwards. 0: loops are not elastic. Never drawn. */
    RELEASE_PERCENT(0, 0, 100),
    /** One digit for each node, from node 1 on, by which its priority exceeds the default: {@code 201}. Hosts then prefer their first host. */
    PRIORITIES(0, 0, 9_999_999),
    /** Before a member with a higher priority gets the lead; 0: ten election timeouts. */
    PRIORITY_DELAY_MS(0, 0, 10_000),
    /** So many learners, with the ids after those of the voters, are added at the beginning. All nodes then measure their lag as learners. */
    LEARNERS(0, 0, 3),
    /** The wire version of the release with which the first nodes begin, until they are upgraded; 0: the present one. */
    FIRST_VERSION(0, 0, WireVersions.CURRENT - 1),
    /** 1: remote clients keep a link to each voter, unless the plan has {@link #IDENTITIES}. 0: they have one link at a time. */
    SPARE_LINKS(0, 0, 1),
    /** At each start, a node halves {@link #COMMAND_BYTES} up to so many times. */
    MIXED_LIMITS(0, 0, 4),
    /** 1: a node's heartbeat interval is a part of its own election timeout. 0: of the plan's. */
    OWN_HEARTBEATS(0, 0, 1),
    /** The longest result, up to which those of {@code offer-work} may grow; 0: as {@link #COMMAND_BYTES}, and they do not grow. */
    RESULT_BYTES(0, 0, 1 << 20),
    /** 1: windows, queues and the work of a turn have their default limits, whatever other parameters say, and buffers hold megabytes. */
    DEFAULT_LIMITS(0, 0, 1),
    /** The state machine publishes events to so many topics, from which the readers of {@link #FEED_EVENTS} choose. */
    TOPICS(0, 0, 5),
    /** Every input publishes more events, and now and then one publishes up to so many. Needs topics. */
    SWEEP_EVENTS(0, 0, 3_000),
    /** Some commands send up to so many more messages to their own session. Needs messages. */
    MESSAGE_BURST(0, 0, 400),
    /** {@code balsa.sessions.max-total-message-bytes}; 0 for the default. */
    MESSAGE_BYTES(0, 1 << 16, 1 << 18),
    /** 1: the commands of {@link #REJECTED_PERCENT}, and some timers and session events, have effects and then throw. Needs sessions. */
    ROLLBACKS(0, 0, 1);

    /** The value of {@link #PROVISIONING} that has a generator of its own. */
    public static final int EMPTY_MAJORITY = 5;

    /** The value of {@link #PROVISIONING} that shares that generator. */
    public static final int LONE_FOUNDER = 7;

    /** Likewise. */
    public static final int RESTORED_FEED = 6;

    /** Drawn apart from all others: what else a seed gives does not depend on them. */
    public static final List<Parameter> OF_SNAPSHOTS =
            List.of(SNAPSHOT_LOG_BYTES, SNAPSHOT_RATE, SNAPSHOT_FILL_BYTES, SNAPSHOT_WORK_US);

    /** Of these {@link #draw} takes no notice. */
    static final Set<Parameter> APART = EnumSet.copyOf(OF_SNAPSHOTS);

    static {
        APART.add(SESSIONS);
        APART.add(SPARE_LINKS);
        APART.add(MIXED_LIMITS);
        APART.add(OWN_HEARTBEATS);
        APART.add(RESULT_BYTES);
        APART.add(DEFAULT_LIMITS);
        APART.add(LEASE_DRIFT_PPM);
        APART.add(MESSAGES);
        APART.add(MESSAGE_BURST);
        APART.add(MESSAGE_BYTES);
        APART.add(ROLLBACKS);
        APART.add(SESSION_MS);
        APART.add(CLOCK_SKEW_MS);
        APART.add(BOOTSTRAP_WAIT_TIMES);
        APART.add(PROVISIONING);
        APART.add(DISCARDS_STATE);
        APART.add(SNAPSHOT_PAUSES);
        APART.add(CATCH_UP_BYTES);
        APART.add(CHECK_MS);
        APART.add(OLD_NODES);
        APART.add(FEED);
        APART.add(FEED_EVENTS);
        APART.add(TOPICS);
        APART.add(SWEEP_EVENTS);
        APART.add(CLIENT_RESTARTS);
        APART.add(STREAMS);
        APART.add(REJECTED_PERCENT);
        APART.add(RESERVED_PERCENT);
        APART.add(MAX_SESSIONS);
        APART.add(LONG_OUTPUT);
        APART.add(EVICTED_PERCENT);
        APART.add(SYNC_DELAY_US);
        APART.add(FIRST_CALL_MS);
        APART.add(IDENTITIES);
        APART.add(RELEASE_PERCENT);
        APART.addAll(EnumSet.range(PRIORITIES, FIRST_VERSION));
    }

    private static final double SIMPLE = 0.4;
    private static final int SMALL_TIMES = 4;

    private final int simplest;
    private final int least;
    private final int most;

    Parameter(int simplest, int least, int most) {
        this.simplest = simplest;
        this.least = least;
        this.most = most;
    }

    /** What a plan that does not name it has. */
    public int simplest() {
        return simplest;
    }

    /** The smallest that is drawn. */
    public int least() {
        return least;
    }

    /** The largest that is drawn. */
    public int most() {
        return most;
    }

    /** Often the simplest value, else one within the bounds, small ones being as likely as large ones. */
    public int draw(Chance chance) {
        if (chance.happens(SIMPLE)) {
            return simplest;
        }
        int bits = (int) chance.between(bitsOf(least), bitsOf(most));
        long low = Math.max(least, bits == 0 ? 0 : 1 << (bits - 1));
        return (int) chance.between(low, Math.min(most, (1L << bits) - 1));
    }

    /** One of the smallest. */
    int drawSmall(Chance chance) {
        return (int) chance.between(least, SMALL_TIMES * Math.max(1, least));
    }

    private static int bitsOf(int value) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(value);
    }

    /** {@code window-messages}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
