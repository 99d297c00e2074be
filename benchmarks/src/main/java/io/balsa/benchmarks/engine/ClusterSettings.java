package io.balsa.benchmarks.engine;

import com.typesafe.config.ConfigUtil;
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
 * What differs between runs of a cluster on this machine; the rest are the defaults. Every configuration of a benchmark is made here, so that none
 * has the name, addresses, directories, driver or certificates of a real cluster, whatever file a user includes.
 *
 * @param durability {@code fsync} or {@code page-cache}
 * @param profile    {@code low-latency} or {@code balanced}
 * @param overrides  further keys in HOCON, as in a file of a user's; may be empty. A line {@code tls = DIRECTORY} requires TLS, with the
 *                   files that {@code balsa cert} wrote there for the members and for the client {@code load}. A line
 *                   {@code preferred = ID} gives that member a higher priority
 * @param drivers    the parent of the media drivers' directories; empty for the default
 * @param joiningAddress of a node that is not among the first members; otherwise empty
 */
public record ClusterSettings(
        String durability, String profile, String overrides, String drivers, String joiningAddress) {
    /** Of every cluster that is measured. */
    public static final String CLUSTER_NAME = "benchmark";

    /** From the defaults, beside durability and profile. */
    public static final String DIFFERENCES = "election-timeout = 1s, heartbeat-interval = 100ms";

    /** What the help of an option says of the settings that it takes. */
    public static final String REPLACED =
            "The benchmark keeps its own names, addresses, directories, certificates and durability.";

    private static final List<String> ANY_ADDRESSES = List.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");
    private static final long MS = 1_000_000;
    private static final Pattern TLS = Pattern.compile("(?m)^ *tls *= *(.+?) *$");
    private static final Pattern PREFERRED = Pattern.compile("(?m)^ *preferred *= *(\\d+) *$");

    public ClusterSettings(String durability, String profile, String overrides) {
        this(durability, profile, overrides, "", "");
    }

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
        return new ClusterSettings(durability, profile, mtu + overrides, drivers, joiningAddress);
    }

    /** The same with the media drivers under that directory. */
    public ClusterSettings withDrivers(String directory) {
        return new ClusterSettings(durability, profile, overrides, directory, joiningAddress);
    }

    /** The same for a node that joins later, at that address. */
    public ClusterSettings joiningAt(String address) {
        return new ClusterSettings(durability, profile, overrides, drivers, address);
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
        return parse(own(nodeId, addresses, directory) + security("member-" + nodeId));
    }

    /** The same with a user's file in place of the profile and of all keys in the overrides. */
    public BalsaConfig over(BalsaConfig file, int nodeId, List<String> addresses, Path directory) {
        return withOwnDriver(file.with(own(nodeId, addresses, directory) + security("member-" + nodeId)));
    }

    /** The transport of a client: that of the nodes with the client's certificate, and {@code further} keys over it. */
    public AeronConfig ofClient(String further) {
        BalsaConfig config = parse(own(1, ANY_ADDRESSES, Path.of("")) + security("load"));
        return (further.isEmpty() ? config : config.with(further)).section(AeronConfig.class);
    }

    private BalsaConfig parse(String own) {
        String defaults = """
            # Compilation on a busy machine is no reason for an election in the middle of a measurement.
            balsa.raft { %s }
            balsa.loop.profile = %s
            """.formatted(DIFFERENCES, profile);
        String keys = TLS.matcher(PREFERRED.matcher(overrides).replaceAll("")).replaceAll("");
        // One text, whose later lines count: a configuration that is changed afterwards is read anew.
        return withOwnDriver(BalsaConfig.parse(defaults + keys + "\n" + own, "the benchmark's configuration"));
    }

    /** The keys that no user's setting changes: those that could point to a real cluster, and the durability, which labels the results. */
    private String own(int nodeId, List<String> addresses, Path directory) {
        Matcher preferred = PREFERRED.matcher(overrides);
        int preferredId = preferred.find() ? Integer.parseInt(preferred.group(1)) : 0;
        String members = IntStream.rangeClosed(1, addresses.size())
                .mapToObj(id -> "{ id = %d, address = \"%s\"%s }"
                        .formatted(id, addresses.get(id - 1), id == preferredId ? ", priority = 10" : ""))
                .collect(Collectors.joining(", "));
        return """
            balsa {
              cluster { name = %s, group-id = 0, members = [ %s ] }
              node { id = %d, address = "%s" }
              journal { directory = %s, durability = %s }
              warm-up.directory = ""
              transport.udp.bind-address = ""
              admin { address = "127.0.0.1", port = 0 }
              # The nodes hold only generated data, and may be on several machines.
              security { mode = off, certificate = "", key = "", key-store = "", authorities = "" }
              security { password = "", password-file = "", denied = [] }
            }
            %s
            """.formatted(
                        CLUSTER_NAME,
                        members,
                        nodeId,
                        joiningAddress,
                        quoted(directory.resolve("node-" + nodeId)),
                        durability,
                        drivers.isEmpty() ? "" : driverDirectory());
    }

    /** An external driver is a real node's. A dedicated one has threads of its own too. */
    private BalsaConfig withOwnDriver(BalsaConfig config) {
        AeronConfig.DriverConfig driver = config.section(AeronConfig.class).driver();
        if (driver.mode() == AeronConfig.DriverMode.EXTERNAL) {
            return config.with(driverDirectory() + "\nbalsa.transport.driver.mode = dedicated");
        }
        return drivers.isEmpty() && !driver.directory().isEmpty() ? config.with(driverDirectory()) : config;
    }

    private String driverDirectory() {
        return "balsa.transport.driver.directory = " + ConfigUtil.quoteString(drivers);
    }

    private String security(String holder) {
        Matcher tls = TLS.matcher(overrides);
        if (!tls.find()) {
            return "";
        }
        Path folder = Path.of(tls.group(1));
        return "balsa.security { mode = require, authorities = %s, certificate = %s, key = %s }\n"
                .formatted(
                        quoted(folder.resolve("ca.pem")),
                        quoted(folder.resolve(holder + ".pem")),
                        quoted(folder.resolve(holder + ".key")));
    }

    private static String quoted(Path path) {
        return ConfigUtil.quoteString(path.toAbsolutePath().toString());
    }
}
