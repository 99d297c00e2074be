package io.balsa.internal.runtime;

import io.balsa.api.StateMachineSchema;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.platform.Release;
import io.balsa.internal.statemachine.Service;
import io.balsa.metrics.Metric;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the state machines of one replica, or of all groups of a host, can apply, and what is in force. Filled on the loop's thread, and
 * then only read. There are no lambdas here, because linking one would hold up the event loop.
 */
public final class CodeGauges {
    /** The status value that counts the replicas which take no snapshot until their schema is in force. */
    public static final String SNAPSHOTS_DEFERRED = "snapshots_deferred";

    /** How many of those are held. */
    public static final String SNAPSHOTS_HELD = "snapshots_held";

    /** Lists the schemas in force that only lack the commands which this release has removed. */
    public static final String INTERIM_SCHEMAS = "interim_schemas";

    /** Lists the schemas in force that take no commands. */
    public static final String SCHEMAS_WITHOUT_COMMANDS = "schemas_without_commands";

    /** Counts the replicas that have applied no entry of their term, and so may not know of a hold. */
    public static final String REPLAYING = "upgrade_replaying";

    /** Counts the replicas whose own version or schema is not the one in force. */
    public static final String PENDING = "upgrade_pending";

    /** The cluster's version; on a host the lowest of its replicas. */
    public static final String CLUSTER_VERSION = "cluster_version";

    /** That of this release. */
    public static final String WIRE_VERSION = "wire_version";

    private static final String RELEASE = Release.name();

    private static final List<String> NAMES =
            List.of("code_version", "version", "schema", "version_in_force", "schema_in_force");

    /** A status must fit one frame, however many kinds of groups a host has. */
    private static final int MAX_LISTED = 8;

    /** By the values of {@link #NAMES}. */
    private final Map<List<String>, Integer> replicas = new LinkedHashMap<>();

    private final Set<String> membersBehind = new TreeSet<>();
    private final Set<String> interim = new TreeSet<>();
    private final Set<String> withoutCommands = new TreeSet<>();
    private int clusterVersion = MessageHeaderEncoder.SCHEMA_VERSION;
    private int held;
    private int deferred;
    private int deferredAndHeld;
    private int replaying;
    private int pending;
    private int outdated;

    public void add(LoopView loop) {
        Service service = loop.service();
        StateMachineSchema own = service.schemas().own();
        List<String> code = List.of(
                Long.toString(service.codeVersion()),
                Integer.toString(service.version().own()),
                nameOf(own == null ? null : own.text()),
                Integer.toString(service.version().committed()),
                nameOf(service.schemas().committed()));
        replicas.put(code, replicas.getOrDefault(code, 0) + 1);
        pending += code.subList(1, 3).equals(code.subList(3, 5)) ? 0 : 1;
        clusterVersion = Math.min(clusterVersion, loop.clusterVersion());
        held += service.version().isHeld() ? 1 : 0;
        outdated += service.isOutdated() ? 1 : 0;
        for (int member : loop.membersBehind()) {
            membersBehind.add(Integer.toString(member));
        }
        replaying += service.reachedTerm() < loop.raft().term() ? 1 : 0;
        if (service.schemas().defersSnapshots()) {
            deferred++;
            deferredAndHeld += service.version().isHeld() ? 1 : 0;
        }
        String inForce = service.schemas().inForce();
        if (own != null && inForce != null && !own.takesCommands(inForce)) {
            addIfRoom(withoutCommands, nameOf(inForce));
        } else if (service.schemas().isInterim()) {
            addIfRoom(interim, nameOf(inForce));
        }
    }

    private static void addIfRoom(Set<String> listed, String name) {
        if (listed.size() < MAX_LISTED) {
            listed.add(name);
        }
    }

    private static String nameOf(@Nullable String schema) {
        return schema == null ? "none" : HexFormat.of().toHexDigits(schema.hashCode());
    }

    public int clusterVersion() {
        return clusterVersion;
    }

    public boolean isOutdated() {
        return outdated > 0;
    }

    /** Adds the values of a status. Where the groups of a host differ, they are lists. */
    public void putInto(Map<String, ? super String> values) {
        values.put("release", RELEASE);
        for (int i = 0; i < NAMES.size(); i++) {
            Set<String> distinct = new TreeSet<>();
            for (List<String> code : replicas.keySet()) {
                distinct.add(distinct.size() < MAX_LISTED || distinct.contains(code.get(i)) ? code.get(i) : "others");
            }
            values.put(NAMES.get(i), String.join(",", distinct));
        }
        values.put(CLUSTER_VERSION, Integer.toString(clusterVersion));
        values.put(WIRE_VERSION, Integer.toString(MessageHeaderEncoder.SCHEMA_VERSION));
        values.put("upgrade_held", Integer.toString(held));
        values.put("members_behind", String.join(",", membersBehind));
        values.put("outdated", Integer.toString(outdated));
        values.put(SNAPSHOTS_DEFERRED, Integer.toString(deferred));
        values.put(SNAPSHOTS_HELD, Integer.toString(deferredAndHeld));
        values.put(INTERIM_SCHEMAS, String.join(",", interim));
        values.put(SCHEMAS_WITHOUT_COMMANDS, String.join(",", withoutCommands));
        values.put(REPLAYING, Integer.toString(replaying));
        values.put(PENDING, Integer.toString(pending));
    }

    List<Metric> metrics() {
        List<Metric> metrics = new ArrayList<>();
        metrics.add(gauge("balsa.release", "1, with the release of Balsa.", Map.of("release", RELEASE), 1));
        for (Map.Entry<List<String>, Integer> code : replicas.entrySet()) {
            Map<String, String> tags = new LinkedHashMap<>();
            for (int i = 0; i < NAMES.size(); i++) {
                tags.put(NAMES.get(i), code.getKey().get(i));
            }
            metrics.add(gauge(
                    "balsa.code.replicas", "Replicas by their code, and by what is in force.", tags, code.getValue()));
        }
        metrics.add(gauge("balsa.upgrade.held", "Replicas whose upgrades are held.", Map.of(), held));
        metrics.add(gauge(
                "balsa.upgrade.members.behind", "Members that an upgrade waits for.", Map.of(), membersBehind.size()));
        metrics.add(gauge("balsa.upgrade.outdated", "Replicas that are too old to apply the log.", Map.of(), outdated));
        metrics.add(gauge(
                "balsa.upgrade.snapshots.deferred",
                "Replicas that take no snapshot, and keep their log, until their schema is in force.",
                Map.of(),
                deferred));
        return metrics;
    }

    private static Metric gauge(String name, String help, Map<String, String> tags, int value) {
        return new Metric(Metric.Kind.GAUGE, name, "", help, tags, value);
    }
}
