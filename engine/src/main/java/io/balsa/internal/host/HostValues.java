package io.balsa.internal.host;

import io.balsa.api.Member;
import io.balsa.internal.host.HostReport.Groups;
import io.balsa.internal.wire.StatusFrames;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts a {@link HostReport} to and from the named values of a {@code StatusReply}. */
public final class HostValues {
    /** The groups in which a host has lost its vote with its data, and not got it back yet. */
    public static final String READMITTING = "readmitting";

    /** Why no replicas move to a host; absent if they do. */
    public static final String REFUSES_REPLICAS = "refuses_replicas";

    /** The groups whose replicas on a host keep the cluster's version from rising. */
    public static final String HOLDING_VERSION = "holding_version";

    /** The group that has lately refused the most calls for load on a host; absent if none has. */
    public static final String MOST_REFUSED = "most_refused_group";

    private HostValues() {}

    public static Map<String, String> of(HostReport report) {
        Map<String, String> values = new LinkedHashMap<>(report.values());
        values.put(StatusFrames.KIND, StatusFrames.HOST);
        values.put("node_id", Integer.toString(report.id()));
        putCatalogue(values, report.catalogue());
        values.put("replicas", Integer.toString(report.replicas()));
        values.put("asleep", Integer.toString(report.asleep()));
        report.leaders().putInto(values, "leaders");
        report.moving().putInto(values, "moving");
        report.leaderless().putInto(values, "leaderless");
        report.blocked().putInto(values, "blocked");
        report.stopped().putInto(values, "stopped");
        values.put("hosts_down", join(report.hostsDown()));
        values.put("commands", Long.toString(report.commands()));
        values.put("tls_mode", report.tls().mode());
        values.put("plain_text_members", join(report.tls().plainTextHosts()));
        report.tls().plainTextClients().putInto(values, "plain_text_clients");
        values.put("snapshot_request", Long.toString(report.snapshots().requestIndex()));
        report.snapshots().failed().putInto(values, "snapshot_request_failed");
        return values;
    }

    private static void putCatalogue(Map<String, String> values, HostReport.CatalogueView catalogue) {
        values.put("leader_id", Integer.toString(catalogue.leader()));
        values.put("hosts_index", Long.toString(catalogue.hostsIndex()));
        values.put("hosts", join(catalogue.hosts().stream().map(Member::id).toList()));
        for (Member host : catalogue.hosts()) {
            values.put("host" + host.id() + "_address", host.address());
            values.put("host" + host.id() + "_priority", Integer.toString(host.priority()));
        }
        values.put("groups", Integer.toString(catalogue.groups()));
        values.put("drained", join(catalogue.drained()));
        values.put("replaced", join(catalogue.successors().keySet()));
        catalogue.successors().forEach((host, next) -> values.put("host" + host + "_successor", next.toString()));
    }

    /** @throws IllegalArgumentException if a value is missing or malformed */
    public static HostReport parse(Map<String, String> values) {
        return new HostReport(
                number(values, "node_id"),
                parseCatalogue(values),
                number(values, "replicas"),
                number(values, "asleep"),
                Groups.in(values, "leaders"),
                Groups.in(values, "moving"),
                Groups.in(values, "leaderless"),
                Groups.in(values, "blocked"),
                Groups.in(values, "stopped"),
                ids(values, "hosts_down"),
                Long.parseLong(text(values, "commands")),
                new HostReport.Tls(
                        text(values, "tls_mode"),
                        ids(values, "plain_text_members"),
                        Groups.in(values, "plain_text_clients")),
                new HostReport.Snapshots(
                        Long.parseLong(text(values, "snapshot_request")), Groups.in(values, "snapshot_request_failed")),
                values);
    }

    private static HostReport.CatalogueView parseCatalogue(Map<String, String> values) {
        List<Member> hosts = ids(values, "hosts").stream()
                .map(id -> new Member(
                        id, text(values, "host" + id + "_address"), number(values, "host" + id + "_priority")))
                .toList();
        Map<Integer, Integer> successors = new TreeMap<>();
        ids(values, "replaced").forEach(id -> successors.put(id, number(values, "host" + id + "_successor")));
        return new HostReport.CatalogueView(
                number(values, "leader_id"),
                Long.parseLong(text(values, "hosts_index")),
                hosts,
                number(values, "groups"),
                ids(values, "drained"),
                successors);
    }

    private static String text(Map<String, String> values, String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the status has no value " + name);
        }
        return value;
    }

    private static int number(Map<String, String> values, String name) {
        return Integer.parseInt(text(values, name));
    }

    private static List<Integer> ids(Map<String, String> values, String name) {
        return Stream.of(text(values, name).split(","))
                .filter(id -> !id.isEmpty())
                .map(Integer::valueOf)
                .toList();
    }

    private static String join(Collection<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
