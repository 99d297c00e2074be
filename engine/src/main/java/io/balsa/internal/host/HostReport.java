package io.balsa.internal.host;

import io.balsa.api.Member;
import io.balsa.api.NodeStatus;
import io.balsa.internal.host.catalogue.GroupSpec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * What a host tells a client about itself. Its size does not depend on the number of groups. {@code RaftHost.Status} explains the counts.
 * It travels as the named values of a {@code StatusReply}. The binary encoding is for earlier releases, and does not change.
 *
 * @param values further named values, among them the status of the catalogue's replica; empty from an earlier release
 */
public record HostReport(
        int id,
        CatalogueView catalogue,
        int replicas,
        int asleep,
        Groups leaders,
        Groups moving,
        Groups leaderless,
        Groups blocked,
        Groups stopped,
        List<Integer> hostsDown,
        long commands,
        Tls tls,
        Snapshots snapshots,
        Map<String, String> values) {
    public static final byte VERSION = 1;
    /** Names in one {@link Groups}. */
    public static final int NAMES = 20;

    /** Further {@link Groups} among the {@link #values}. */
    public static final String FENCED = "fenced_groups";

    public static final String DISPUTED = "disputed_groups";
    public static final String AWAITING_WITNESS = "awaiting_witness_groups";
    public static final String TIME_AHEAD = "time_ahead_groups";

    /** How many groups are in some state, and the names of a few. */
    public record Groups(int count, List<String> names) {
        public static Groups of(int count, List<String> names) {
            return new Groups(count, names.stream().limit(NAMES).sorted().toList());
        }

        public static Groups of(List<String> all) {
            return of(all.size(), all);
        }

        /** Adds the count as {@code name}, and the names as {@code name_0} and so on. */
        public void putInto(Map<String, String> values, String name) {
            values.put(name, Integer.toString(count));
            for (int i = 0; i < names.size(); i++) {
                values.put(name + "_" + i, names.get(i));
            }
        }

        /** Reads what {@link #putInto} added; none if that is missing. */
        public static Groups in(Map<String, String> values, String name) {
            return new Groups(
                    Integer.parseInt(values.getOrDefault(name, "0")),
                    IntStream.range(0, NAMES)
                            .mapToObj(i -> values.get(name + "_" + i))
                            .filter(Objects::nonNull)
                            .toList());
        }

        private void writeTo(DataOutput out) throws IOException {
            out.writeInt(count);
            out.writeInt(names.size());
            for (String name : names) {
                out.writeUTF(name);
            }
        }

        private static Groups readFrom(DataInput in) throws IOException {
            int count = in.readInt();
            List<String> names = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                names.add(in.readUTF());
            }
            return new Groups(count, List.copyOf(names));
        }
    }

    /** The security mode, and who uses plain text in spite of it: all such hosts, and the addresses of a few clients. */
    public record Tls(String mode, List<Integer> plainTextHosts, Groups plainTextClients) {
        public static Tls of(NodeStatus.Security links) {
            return new Tls(links.mode(), links.plainTextMembers(), Groups.of(links.plainTextClients()));
        }

        private void writeTo(DataOutput out) throws IOException {
            out.writeUTF(mode);
            GroupSpec.writeIds(plainTextHosts, out);
            plainTextClients.writeTo(out);
        }

        private static Tls readFrom(DataInput in) throws IOException {
            return new Tls(in.readUTF(), GroupSpec.readIds(in), Groups.readFrom(in));
        }
    }

    /**
     * The catalogue as this host knows it, which may be out of date.
     *
     * @param leader 0 if it knows none
     * @param hostsIndex the index of the configuration that {@code hosts} is from
     * @param successors by the id of each replaced host
     */
    public record CatalogueView(
            int leader,
            long hostsIndex,
            List<Member> hosts,
            int groups,
            List<Integer> drained,
            Map<Integer, Integer> successors) {
        private void writeTo(DataOutput out) throws IOException {
            out.writeInt(leader);
            out.writeLong(hostsIndex);
            out.writeInt(hosts.size());
            for (Member host : hosts) {
                out.writeInt(host.id());
                out.writeUTF(host.address());
                out.writeInt(host.priority());
            }
            out.writeInt(groups);
            GroupSpec.writeIds(drained, out);
            out.writeInt(successors.size());
            for (Map.Entry<Integer, Integer> replaced : successors.entrySet()) {
                out.writeInt(replaced.getKey());
                out.writeInt(replaced.getValue());
            }
        }

        private static CatalogueView readFrom(DataInput in) throws IOException {
            int leader = in.readInt();
            long hostsIndex = in.readLong();
            List<Member> hosts = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                hosts.add(new Member(in.readInt(), in.readUTF(), in.readInt()));
            }
            int groups = in.readInt();
            List<Integer> drained = GroupSpec.readIds(in);
            Map<Integer, Integer> successors = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                successors.put(in.readInt(), in.readInt());
            }
            return new CatalogueView(leader, hostsIndex, hosts, groups, drained, successors);
        }
    }

    /**
     * The last request for snapshots that this process has finished.
     *
     * @param requestIndex in the catalogue's log; 0 for none
     * @param failed the groups that got no snapshot
     */
    public record Snapshots(long requestIndex, Groups failed) {
        public static final Snapshots NONE = new Snapshots(0, Groups.of(List.of()));
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeInt(id);
        catalogue.writeTo(out);
        out.writeInt(replicas);
        out.writeInt(asleep);
        for (Groups groups : List.of(leaders, moving, leaderless, blocked, stopped)) {
            groups.writeTo(out);
        }
        GroupSpec.writeIds(hostsDown, out);
        out.writeLong(commands);
        tls.writeTo(out);
        out.writeLong(snapshots.requestIndex());
        snapshots.failed().writeTo(out);
    }

    public static HostReport readFrom(DataInput in) throws IOException {
        return new HostReport(
                in.readInt(),
                CatalogueView.readFrom(in),
                in.readInt(),
                in.readInt(),
                Groups.readFrom(in),
                Groups.readFrom(in),
                Groups.readFrom(in),
                Groups.readFrom(in),
                Groups.readFrom(in),
                GroupSpec.readIds(in),
                in.readLong(),
                Tls.readFrom(in),
                new Snapshots(in.readLong(), Groups.readFrom(in)),
                Map.of());
    }
}
