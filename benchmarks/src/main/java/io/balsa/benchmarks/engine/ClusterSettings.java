package io.balsa.benchmarks.engine;

import io.balsa.benchmarks.peer.Network;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.config.BalsaConfig;
import io.balsa.config.RaftConfig;
import io.balsa.transport.aeron.AeronConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What differs between runs of a cluster on this machine; the rest are the defaults.
 *
 * @param durability {@code fsync} or {@code page-cache}
 * @param profile    {@code low-latency} or {@code balanced}
 * @param overrides  further keys in HOCON, as in a file of a user's; may be empty. A line {@code tls = DIRECTORY} requires TLS, with the
 *                   files that {@code balsa cert} wrote there for the members and for the client {@code load}. A line
 *                   {@code preferred = ID} gives that member a higher priority
 */
public record ClusterSettings(String durability, String profile, String overrides) {
    /** Of every cluster that is measured. */
    public static final String CLUSTER_NAME = "benchmark";

    /** From the defaults, beside durability and profile. */
    public static final String DIFFERENCES = "election-timeout = 1s, heartbeat-interval = 100ms";

    private static final List<String> ANY_ADDRESSES = List.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");
    private static final long MS = 1_000_000;
    private static final Pattern TLS = Pattern.compile("(?m)^ *tls *= *(.+?) *$");
    private static final Pattern PREFERRED = Pattern.compile("(?m)^ *preferred *= *(\\d+) *$");

    /** Those of a run, with the datagrams of its network. */
    public static ClusterSettings of(Spec spec) {
        return new ClusterSettings(spec.durability(), spec.mode(), spec.settings()).on(spec.network());
    }

    /** On Ethernet, loopback addresses get {@code udp.mtu} too, unless the overrides set {@code udp.loopback-mtu}. */
    public ClusterSettings on(Network network) {
        if (network == Network.LOOPBACK) {
            return this;
        }
        String mtu = "balsa.transport.udp.loopback-mtu = " + ofClient("").udp().mtu() + "\n";
        return new ClusterSettings(durability, profile, mtu + overrides);
    }

    /** Names the size of datagrams, for reports. */
    public String datagrams() {
        AeronConfig.UdpConfig udp = ofClient("").udp();
        return udp.mtu() == udp.loopbackMtu()
                ? "datagrams of " + udp.mtu() + " bytes"
                : "datagrams of " + udp.loopbackMtu() + " bytes on loopback and " + udp.mtu() + " between machines";
    }

    /** What undoes them: the times of who sets none. */
    public static String usualTimes() {
        RaftConfig raft =
                BalsaConfig.parse("""
                    balsa {
                      cluster { name = %s, members = [ { id = 1, address = "127.0.0.1:1" } ] }
                      node.id = 1
                    }
                    """.formatted(CLUSTER_NAME), "defaults").raft();
        return "balsa.raft { election-timeout = %dms, heartbeat-interval = %dms }"
                .formatted(raft.electionTimeoutNs() / MS, raft.heartbeatIntervalNs() / MS);
    }

    /** The configuration of a node for each loopback port. */
    public List<BalsaConfig> all(List<Integer> ports, Path directory) {
        return IntStream.rangeClosed(1, ports.size())
                .mapToObj(id -> of(id, ports, directory))
                .toList();
    }

    /** The configuration of one node. {@code ports}: of all nodes on the loopback interface, that of node 1 first. */
    public BalsaConfig of(int nodeId, List<Integer> ports, Path directory) {
        return at(nodeId, ports.stream().map(port -> "127.0.0.1:" + port).toList(), directory);
    }

    /** The same. {@code addresses}: of all nodes, that of node 1 first. */
    public BalsaConfig at(int nodeId, List<String> addresses, Path directory) {
        return parse(nodeId, addresses, directory, security("member-" + nodeId));
    }

    private BalsaConfig parse(int nodeId, List<String> addresses, Path directory, String further) {
        Matcher preferred = PREFERRED.matcher(overrides);
        int preferredId = preferred.find() ? Integer.parseInt(preferred.group(1)) : 0;
        String members = IntStream.rangeClosed(1, addresses.size())
                .mapToObj(id -> "{ id = %d, address = \"%s\"%s }"
                        .formatted(id, addresses.get(id - 1), id == preferredId ? ", priority = 10" : ""))
                .collect(Collectors.joining(", "));
        String text = """
            balsa {
              cluster { name = %s, members = [ %s ] }
              node.id = %d
              # Compilation on a busy machine is no reason for an election in the middle of a measurement.
              raft { %s }
              loop.profile = %s
              # The nodes hold only generated data, and may be on several machines.
              security.mode = off
              journal { directory = "%s", durability = %s }
            }
            """.formatted(
                CLUSTER_NAME, members, nodeId, DIFFERENCES, profile, directory.resolve("node-" + nodeId), durability);
        // One text, whose later lines count: a configuration that is changed afterwards is read anew.
        return BalsaConfig.parse(
                text + TLS.matcher(preferred.replaceAll("")).replaceAll("") + "\n" + further,
                "the benchmark's configuration");
    }

    /** The transport of a client: that of the nodes with the client's certificate, and {@code further} keys over it. */
    public AeronConfig ofClient(String further) {
        return parse(1, ANY_ADDRESSES, Path.of(""), further + security("load")).section(AeronConfig.class);
    }

    private String security(String holder) {
        Matcher tls = TLS.matcher(overrides);
        if (!tls.find()) {
            return "";
        }
        return """

            balsa.security {
              mode = require, authorities = "%1$s/ca.pem", certificate = "%1$s/%2$s.pem", key = "%1$s/%2$s.key"
            }
            """.formatted(tls.group(1), holder);
    }
}
