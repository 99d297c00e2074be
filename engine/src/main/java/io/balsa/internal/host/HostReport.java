package io.balsa.internal.host;

import io.balsa.api.Member;
import io.balsa.api.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * What a host tells a client about itself. Its size does not depend on the number of groups. {@code RaftHost.Status} explains the counts.
 * It travels as the named values of a {@code StatusReply}.
 *
 * @param values further named values, among them the status of the catalogue's replica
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
    }

    /** The security mode, and who uses plain text in spite of it: all such hosts, and the addresses of a few clients. */
    public record Tls(String mode, List<Integer> plainTextHosts, Groups plainTextClients) {
        public static Tls of(NodeStatus.Security links) {
            return new Tls(links.mode(), links.plainTextMembers(), Groups.of(links.plainTextClients()));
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
            Map<Integer, Integer> successors) {}

    /**
     * The last request for snapshots that this process has finished.
     *
     * @param requestIndex in the catalogue's log; 0 for none
     * @param failed the groups that got no snapshot
     */
    public record Snapshots(long requestIndex, Groups failed) {
        public static final Snapshots NONE = new Snapshots(0, Groups.of(List.of()));
    }
}
