package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.engine.TemporaryCertificates;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.config.Setting;
import io.balsa.journal.JournalConfig;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A user's configuration file as a cluster in this JVM. {@link ClusterSettings} replaces everything that points to the real cluster. */
record ConfiguredCluster(BalsaConfig config) {
    /** Pinned loops would share one processor, and the benchmark warms the shared JVM up itself. */
    private static final String IN_ONE_JVM = "balsa { loop.cpu = -1, warm-up.duration = 0s }";

    private static final String LOOPBACK_MTU = "balsa.transport.udp.loopback-mtu";

    static ConfiguredCluster load(Path file) {
        return new ConfiguredCluster(BalsaConfig.loadSkippingUnknownSections(file, _ -> {}));
    }

    /** Three members with the default configuration. */
    static ConfiguredCluster ofDefaults() {
        return new ConfiguredCluster(BalsaConfig.parse("""
            balsa.node.id = 1
            balsa.cluster { name = any, members = [
              { id = 1, address = "127.0.0.1:1" }, { id = 2, address = "127.0.0.1:2" }, { id = 3, address = "127.0.0.1:3" } ] }
            """, "defaults"));
    }

    /** The file of a joining node may list only some members. */
    int nodes() {
        return config.cluster().initialMembers().voters().size();
    }

    /** The configuration of a node for each loopback port, with all its files under the directory. */
    List<BalsaConfig> at(List<Integer> ports, Path directory) throws IOException {
        ClusterSettings settings = settings(hasTls() ? TemporaryCertificates.issue(directory, ports.size()) : "");
        List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        BalsaConfig shared = inOneJvm();
        return IntStream.rangeClosed(1, ports.size())
                .mapToObj(id -> settings.over(shared, id, addresses, directory))
                .toList();
    }

    /** Links to loopback addresses get the datagrams that the members would send to other machines. */
    private BalsaConfig inOneJvm() {
        int mtu = config.section(AeronConfig.class).udp().mtu();
        return config.with(IN_ONE_JVM + "\n" + LOOPBACK_MTU + " = " + mtu);
    }

    /** The keys that the file sets, and that have another value in the benchmark. */
    List<String> replacedKeys() {
        Map<String, String> measured = measuredValues();
        return config.settings().stream()
                .filter(setting -> !setting.isDefault() && !setting.value().equals(measured.get(setting.key())))
                .map(Setting::key)
                .toList();
    }

    /** A line for each key in which the files differ. */
    List<String> differencesFrom(ConfiguredCluster second) {
        Map<String, String> writtenA = valuesOf(config);
        Map<String, String> writtenB = valuesOf(second.config);
        Map<String, String> measuredA = comparedValues();
        Map<String, String> measuredB = second.comparedValues();
        List<String> lines = new ArrayList<>();
        measuredA.forEach((key, value) -> {
            if (!value.equals(measuredB.get(key))) {
                lines.add(key + " is " + value + " in A, and " + measuredB.get(key) + " in B");
            } else if (!Objects.equals(writtenA.get(key), writtenB.get(key))) {
                lines.add(key + " differs, but the benchmark replaces it");
            }
        });
        if (measuredA.equals(measuredB)) {
            lines.add("A and B differ in no key that the benchmark uses");
        }
        return lines;
    }

    /** Those that the benchmark replaces are the same for every file. */
    private Map<String, String> comparedValues() {
        Map<String, String> values = measuredValues();
        values.put("balsa.cluster.members", nodes() + " voters");
        values.put(LOOPBACK_MTU, "udp.mtu");
        return values;
    }

    private Map<String, String> measuredValues() {
        Map<String, String> values = valuesOf(settings("").over(inOneJvm(), 1, List.of("127.0.0.1:1"), Path.of("")));
        values.put("balsa.security.mode", hasTls() ? "\"require\"" : "\"off\"");
        return values;
    }

    private static Map<String, String> valuesOf(BalsaConfig config) {
        return config.settings().stream()
                .collect(Collectors.toMap(Setting::key, Setting::value, (first, _) -> first, TreeMap::new));
    }

    String describe() {
        return "%d %s in one JVM, %s, %s, %s"
                .formatted(
                        nodes(), nodes() == 1 ? "node" : "nodes", durability(), profile(), hasTls() ? "TLS" : "no TLS");
    }

    private ClusterSettings settings(String tls) {
        return new ClusterSettings(durability(), profile(), tls);
    }

    private boolean hasTls() {
        return config.section(SecurityConfig.class).mode() != SecurityConfig.Mode.OFF;
    }

    private String durability() {
        return config.section(JournalConfig.class).durability().label();
    }

    private String profile() {
        return config.loop().profile().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
