package io.balsa.config;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** A configuration section of the engine itself. Has the allowed range of each key. Several records may read keys of one path. */
record EngineSection<T extends Record>(String path, Class<T> type, Function<SectionReader, T> reader)
        implements ConfigSection<T> {
    static final List<ConfigSection<?>> ALL = List.of(
            new EngineSection<>("balsa", ClusterConfig.class, EngineSection::cluster),
            new EngineSection<>("balsa.raft", RaftConfig.class, EngineSection::raft),
            new EngineSection<>("balsa.limits", LimitsConfig.class, EngineSection::limits),
            new EngineSection<>("balsa.admission", AdmissionConfig.class, AdmissionConfig::read),
            new EngineSection<>("balsa.loop", LoopConfig.class, EngineSection::loop),
            new EngineSection<>("balsa.snapshots", SnapshotConfig.class, EngineSection::snapshots),
            new EngineSection<>("balsa.sessions", SessionConfig.class, EngineSection::sessions),
            new EngineSection<>("balsa.divergence", DivergenceConfig.class, EngineSection::divergence),
            new EngineSection<>("balsa.divergence", ReplayConfig.class, ReplayConfig::read),
            new EngineSection<>("balsa.security", SecurityConfig.class, SecurityConfig::read),
            new EngineSection<>("balsa.security", FeedAccessConfig.class, FeedAccessConfig::read),
            new EngineSection<>("balsa.warm-up", WarmUpConfig.class, WarmUpConfig::read),
            new EngineSection<>("balsa.slow-commits", SlowCommitConfig.class, SlowCommitConfig::read),
            new EngineSection<>("balsa.admin", AdminConfig.class, AdminConfig::read),
            new EngineSection<>("balsa.host", HostConfig.class, EngineSection::host));

    private static final long US = 1_000;
    private static final long MS = 1_000 * US;
    private static final long SECOND = 1_000 * MS;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;
    private static final long YEAR = 366 * DAY;
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final int GIB = 1 << 30;
    private static final int MAX_GROUP_ID = 65535;
    private static final int MAX_PRIORITY = 1000;
    private static final int MAX_PER_TURN = 1 << 20;
    private static final int MAX_TURNS = 1_000_000_000;
    private static final int MAX_CPU = 4095;

    @Override
    public T read(SectionReader in) {
        return reader.apply(in);
    }

    private static ClusterConfig cluster(SectionReader in) {
        String name = in.text("cluster.name");
        int groupId = in.integer("cluster.group-id", 0, MAX_GROUP_ID);
        int nodeId = in.integer("node.id", 1, Integer.MAX_VALUE);
        return new ClusterConfig(name, groupId, nodeId, membership(in, members(in), nodeId));
    }

    /** A node that sets its own address and is not a listed member joins an existing cluster, as a learner. */
    private static Membership membership(SectionReader in, List<Member> members, int nodeId) {
        String address = in.text("node.address");
        Membership named = Membership.of(members);
        Member self = named.find(nodeId);
        if (address.isEmpty()) {
            return named;
        }
        checkAddress(in, "node.address", address);
        if (self != null && !self.address().equals(address)) {
            in.reject(
                    "node.address",
                    "\"" + address + "\" is not where balsa.cluster.members has node " + nodeId + ", \""
                            + self.address() + "\"; leave it out");
        }
        return self != null || in.isRejected("node.address")
                ? named
                : new Membership(members, List.of(), List.of(new Member(nodeId, address, Member.DEFAULT_PRIORITY)));
    }

    private static void checkAddress(SectionReader in, String key, String address) {
        if (!in.isRejected(key)) {
            try {
                Address.parse(address);
            } catch (IllegalArgumentException e) {
                in.reject(key, String.valueOf(e.getMessage()));
            }
        }
    }

    private static List<Member> members(SectionReader in) {
        List<Member> members = new ArrayList<>();
        Set<Integer> ids = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        for (SectionReader each : in.list("cluster.members")) {
            Member member = member(each);
            if (!each.isRejected("id") && !ids.add(member.id())) {
                each.reject("id", member.id() + " is the id of another member too; give each member its own");
            }
            if (!each.isRejected("address") && !addresses.add(member.address())) {
                each.reject("address", "\"" + member.address() + "\" is another member's too; give each its own");
            }
            members.add(member);
        }
        return members;
    }

    private static Member member(SectionReader in) {
        int id = in.integer("id", 1, Integer.MAX_VALUE);
        String address = in.text("address");
        int priority = in.has("priority") ? in.integer("priority", 0, MAX_PRIORITY) : Member.DEFAULT_PRIORITY;
        checkAddress(in, "address", address);
        return new Member(id, address, priority);
    }

    private static RaftConfig raft(SectionReader in) {
        return new RaftConfig(
                in.durationNs("election-timeout", 10 * MS, MINUTE),
                in.durationNs("heartbeat-interval", MS, MINUTE),
                in.durationNs("commit-notice-delay", 0, MINUTE),
                in.durationNs("journal-stall-limit", 10 * MS, 10 * MINUTE),
                (int) in.bytes("max-append-bytes", KIB, 64 * MIB),
                in.integer("window-messages", 1, 65536),
                (int) in.bytes("window-bytes", KIB, GIB),
                (int) in.bytes("max-uncommitted-bytes", KIB, GIB),
                (int) in.powerOfTwoBytes("tail-bytes", 64 * KIB, GIB),
                in.powerOfTwo("tail-entries", 64, 1 << 26),
                new RaftConfig.Changes(
                        in.durationNs("learner-timeout", 10 * MS, YEAR),
                        in.durationNs("learner-silence-limit", 10 * MS, DAY),
                        in.durationNs("priority-transfer-delay", 0, DAY),
                        in.durationNs("learner-start-limit", 10 * MS, DAY),
                        in.durationNs("slow-disk-transfer-delay", 0, 10 * MINUTE),
                        in.durationOrForeverNs("bootstrap-wait", YEAR),
                        in.durationNs("upgrade-wait", 0, DAY),
                        in.durationNs("lost-member-contact", 0, YEAR)),
                in.durationNs("lease-clock-drift", 0, 500 * MS),
                in.durationNs("max-clock-skew", 0, DAY),
                in.durationNs("max-apply-lag", 10 * MS, DAY),
                in.flag("mixed-journals"));
    }

    private static LimitsConfig limits(SectionReader in) {
        return new LimitsConfig(
                (int) in.bytes("max-command-length", 64, 64 * MIB),
                (int) in.bytes("max-result-length", 64, 64 * MIB),
                (int) in.powerOfTwoBytes("submit-ring-bytes", 64 * KIB, GIB),
                in.integer("max-pending-calls", 1, 1 << 26),
                in.integer("max-pending-reads", 1, 1 << 24),
                in.integer("max-clients", 1, 1 << 16),
                in.integer("frames-per-turn", 1, MAX_PER_TURN),
                in.integer("commands-per-turn", 1, MAX_PER_TURN),
                in.integer("applies-per-turn", 1, MAX_PER_TURN),
                in.durationNs("submit-timeout", MS, HOUR),
                in.durationNs("close-timeout", MS, HOUR),
                backlogs(in),
                in.durationNs("feed-leader-timeout", MS, 365 * DAY),
                (int) in.bytes("max-feed-event-bytes", 0, 256L << 20),
                in.bytes("max-client-buffer-bytes", 0, 1024L * GIB),
                (int) in.bytes("feed-window-bytes", 0, 32 * MIB),
                in.bytes("max-feed-ahead-bytes", 0, 1024L * GIB));
    }

    private static LimitsConfig.Backlogs backlogs(SectionReader in) {
        return new LimitsConfig.Backlogs(
                (int) in.bytes("max-held-bytes", 64 * KIB, GIB),
                (int) in.bytes("max-pending-read-bytes", 64 * KIB, GIB),
                (int) in.bytes("max-reply-backlog-bytes", 64 * KIB, GIB),
                in.powerOfTwo("max-read-rounds", 1, 1 << 16),
                in.integer("max-listener-events", 1, 1 << 20),
                in.integer("max-completer-threads", 0, 1 << 16));
    }

    private static LoopConfig loop(SectionReader in) {
        LoopConfig.Profile profile = in.choice("profile", LoopConfig.Profile.class);
        if (profile == LoopConfig.Profile.LOW_LATENCY) {
            in.warnOfNoEffect("with profile = low-latency; set idle-yields instead", "idle-spins");
        } else {
            in.warnOfNoEffect("without profile = low-latency; set idle-spins instead", "idle-yields");
        }
        return new LoopConfig(
                profile,
                in.integer("idle-spins", 0, MAX_TURNS),
                in.integer("idle-yields", 0, MAX_TURNS),
                in.durationNs("park-min", US, 100 * MS),
                in.durationNs("park-max", US, 100 * MS),
                in.durationNs("park-idle", US, 100 * MS),
                in.integer("cpu", -1, MAX_CPU));
    }

    private static SnapshotConfig snapshots(SectionReader in) {
        return new SnapshotConfig(
                in.bytes("min-log-bytes", KIB, Long.MAX_VALUE / 2),
                in.integer("log-to-state-percent", 0, 10_000),
                in.durationNs("interval", 0, YEAR),
                in.bytes("transfer-rate", 64 * KIB, Long.MAX_VALUE / 2),
                in.bytes("min-free-space", 0, Long.MAX_VALUE / 2),
                in.bytes("max-cursor-lag", 0, Long.MAX_VALUE / 2),
                in.integer("cpu-percent", 1, 100),
                in.durationNs("max-pause-wait", 0, YEAR),
                in.bytes("max-catch-up-log", 0, Long.MAX_VALUE / 2),
                in.durationNs("catch-up-window", SECOND, YEAR),
                in.bytes("transfer-window", 0, SnapshotConfig.MAX_TRANSFER_WINDOW_BYTES));
    }

    private static SessionConfig sessions(SectionReader in) {
        return new SessionConfig(
                in.durationNs("timeout", SECOND, YEAR),
                in.integer("max-open", 0, 1 << 20),
                in.integer("max-commands", KIB, 1 << 24),
                in.bytes("max-result-bytes", 64 * KIB, Long.MAX_VALUE / 2),
                new SessionConfig.Messages((int) in.bytes("max-message-length", 64, 64 * MIB), (int)
                        in.powerOfTwoBytes("message-queue-bytes", 64 * KIB, GIB)),
                in.bytes("max-total-result-bytes", 0, 1024L * GIB));
    }

    private static DivergenceConfig divergence(SectionReader in) {
        return new DivergenceConfig(
                in.durationNs("check-interval", 0, HOUR),
                in.flag("compare-results"),
                in.integer("state-hash-percent", 0, 100),
                in.durationNs("repair-backoff", 0, DAY));
    }

    private static HostConfig host(SectionReader in) {
        return new HostConfig(
                in.integer("replicas", 1, 99),
                in.integer("max-groups", 1, 100_000_000),
                in.durationNs("sleep-after", MS, DAY),
                in.integer("wake-rate", 1, 10_000_000),
                (int) in.bytes("max-inbox-bytes", 64 * KIB, 512 * MIB),
                in.bytes("max-idle-buffer-bytes", 0, 64L * GIB),
                in.integer("background-threads", 1, 1024),
                in.durationNs("max-turn-delay", MS, DAY),
                (int) in.bytes("max-unapplied-bytes", 0, MIB),
                new HostConfig.Placement(
                        in.text("zone"),
                        in.integer("move-rate", 0, 1000),
                        in.integer("max-moves", 1, 10_000),
                        in.durationNs("move-delay", 0, DAY)),
                new HostConfig.Journal(
                        (int) in.bytes("group-round-bytes", KIB, 256 * MIB),
                        (int) in.bytes("round-bytes", KIB, 256 * MIB),
                        (int) in.bytes("read-bytes", KIB, 64 * MIB),
                        in.bytes("retained-bytes", KIB, 1L << 50),
                        in.bytes("snapshot-bytes", KIB, 1L << 50)));
    }
}
