package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.security.CertificateName;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A user's configuration file as a cluster on this machine. Everything that points to the real cluster is replaced: its name, addresses,
 * journal directory, certificates and external media driver. A benchmark must never touch those.
 */
record ConfiguredCluster(BalsaConfig config) {
    private static final Duration CERTIFICATE_VALIDITY = Duration.ofDays(1);

    static ConfiguredCluster load(Path file) {
        return new ConfiguredCluster(BalsaConfig.loadSkippingUnknownSections(file, _ -> {}));
    }

    /** The file of a joining node may list only some members. */
    int nodes() {
        return config.cluster().initialMembers().voters().size();
    }

    boolean hasTls() {
        return config.section(SecurityConfig.class).mode() != SecurityConfig.Mode.OFF;
    }

    /** The configuration of a node for each loopback port, with all its files under the directory. */
    List<BalsaConfig> at(List<Integer> ports, Path directory) throws IOException {
        String members = IntStream.rangeClosed(1, ports.size())
                .mapToObj(id -> "{ id = %d, address = \"127.0.0.1:%d\" }".formatted(id, ports.get(id - 1)))
                .collect(Collectors.joining(", "));
        boolean isExternal = config.section(AeronConfig.class).driver().mode() == AeronConfig.DriverMode.EXTERNAL;
        List<BalsaConfig> nodes = new ArrayList<>();
        for (int id = 1; id <= ports.size(); id++) {
            String local = """
                balsa {
                  cluster { name = %s, members = [ %s ] }
                  node { id = %d, address = "" }
                  journal.directory = "%s"
                  transport.udp.bind-address = ""
                  loop.cpu = -1 # all loops would share one processor
                  warm-up.duration = 0s # JMH warms the shared JVM up
                }
                """.formatted(ClusterSettings.CLUSTER_NAME, members, id, directory.resolve("node-" + id));
            String driver = isExternal ? "balsa.transport.driver { mode = dedicated, directory = \"\" }\n" : "";
            nodes.add(config.with(local + driver + (hasTls() ? issueCertificate(id, directory) : "")));
        }
        return nodes;
    }

    private static String issueCertificate(int id, Path directory) throws IOException {
        Path certificates = directory.resolve("certificates");
        CertificateFiles files = new CertificateFiles(certificates, certificates);
        CertificateName holder = new CertificateName.Member(ClusterSettings.CLUSTER_NAME, id);
        files.issue(
                List.of(new CertificateFiles.Request(holder, List.of())),
                CERTIFICATE_VALIDITY,
                CERTIFICATE_VALIDITY.multipliedBy(2));
        return files.settings(holder, "require")
                + "balsa.security { key-store = \"\", password = \"\", password-file = \"\", denied = [] }\n";
    }
}
