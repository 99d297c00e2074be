package io.balsa.config;

import static io.balsa.config.Units.DAY;
import static io.balsa.config.Units.GIB;
import static io.balsa.config.Units.HOUR;
import static io.balsa.config.Units.KIB;
import static io.balsa.config.Units.MIB;
import static io.balsa.config.Units.MS;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** A configuration section of the engine itself. Several records may read keys of one path. */
record EngineSection<T extends Record>(String path, Class<T> type, Function<SectionReader, T> reader)
        implements ConfigSection<T> {
    static final List<ConfigSection<?>> ALL = List.of(
            new EngineSection<>("balsa", ClusterConfig.class, EngineSection::cluster),
            new EngineSection<>("balsa.raft", RaftConfig.class, RaftConfig::read),
            new EngineSection<>("balsa.limits", LimitsConfig.class, LimitsConfig::read),
            new EngineSection<>("balsa.admission", AdmissionConfig.class, AdmissionConfig::read),
            new EngineSection<>("balsa.loop", LoopConfig.class, LoopConfig::read),
            new EngineSection<>("balsa.snapshots", SnapshotConfig.class, SnapshotConfig::read),
            new EngineSection<>("balsa.sessions", SessionConfig.class, SessionConfig::read),
            new EngineSection<>("balsa.divergence", DivergenceConfig.class, EngineSection::divergence),
            new EngineSection<>("balsa.divergence", ReplayConfig.class, ReplayConfig::read),
            new EngineSection<>("balsa.security", SecurityConfig.class, SecurityConfig::read),
            new EngineSection<>("balsa.warm-up", WarmUpConfig.class, WarmUpConfig::read),
            new EngineSection<>("balsa.slow-commits", SlowCommitConfig.class, SlowCommitConfig::read),
            new EngineSection<>("balsa.admin", AdminConfig.class, AdminConfig::read),
            new EngineSection<>("balsa.host", HostConfig.class, EngineSection::host));

    private static final int MAX_GROUP_ID = 65535;
    private static final int MAX_PRIORITY = 1000;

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
