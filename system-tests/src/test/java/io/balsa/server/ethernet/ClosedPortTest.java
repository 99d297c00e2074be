package io.balsa.server.ethernet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.harness.Program;
import io.balsa.internal.security.CertificateName;
import io.balsa.server.cert.CertificateFiles;
import io.balsa.server.cluster.JavaCommand;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule 87 between machines, whose kernels limit their ICMP replies. */
@Tag("thorough")
@Timeout(400)
class ClosedPortTest {
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(60);
    /** Only a hint can make a follower give up its leader in this time. */
    private static final Duration BEFORE_TIMEOUT = LONG_TIMEOUT.minusSeconds(15);

    private static final Duration EVENTUALLY = LONG_TIMEOUT.multipliedBy(3);

    @TempDir
    private Path directory;

    private final Ethernet network = new Ethernet();
    private final Map<Integer, Program> members = new TreeMap<>();

    @BeforeAll
    static void requireNamespaces() {
        assumeTrue(Ethernet.isPossible(), "needs root, ip, nft, ethtool and tcpdump");
    }

    @BeforeEach
    void build() {
        network.build();
    }

    @AfterEach
    void close() throws InterruptedException {
        for (Program member : members.values()) {
            member.kill();
        }
        network.close();
    }

    /** Followers that forward commands leave no ICMP reply for a probe. Without load, the group of the hosts sleeps. */
    @ParameterizedTest
    @CsvSource({"nodes, off, embedded, true", "nodes, require, dedicated, false", "hosts, require, embedded, false"})
    void aKilledLeaderIsReplacedBeforeTheElectionTimeout(String kind, String tls, String driver, boolean isLoaded)
            throws Exception {
        int leader = start(kind, tls, driver, LONG_TIMEOUT);
        if (isLoaded) {
            members.keySet().forEach(id -> ask(id, "load"));
        }
        replace(leader, BEFORE_TIMEOUT);
    }

    @Test
    void withoutIcmpTheElectionTimeoutReplacesIt() throws Exception {
        for (int id = 1; id <= 3; id++) {
            filter(id, "ip protocol icmp drop");
        }
        replace(start("nodes", "off", "embedded", Duration.ofSeconds(1)), EVENTUALLY);
    }

    @Test
    void aFirewallThatRejectsOneFollowerDoesNotDeposeTheLeader() throws IOException {
        int leader = start("nodes", "off", "embedded", LONG_TIMEOUT);
        int follower = leader % 3 + 1;
        String term = ask(leader, "term");

        filter(leader, "ip saddr 192.0.2." + follower + " ip protocol udp reject");
        await().atMost(BEFORE_TIMEOUT).until(() -> ask(follower, "leader").equals("0"));
        assertThat(ask(leader, "submit")).isEqualTo("true");

        network.program(leader, List.of("nft", "delete table ip firewall")).run(0);
        assertThat(awaitLeader(EVENTUALLY)).isEqualTo(leader);
        assertThat(members.keySet()).allMatch(id -> ask(id, "term").equals(term));
    }

    private void replace(int leader, Duration limit) throws InterruptedException {
        Objects.requireNonNull(members.remove(leader)).kill();
        int next = awaitLeader(limit);
        await().atMost(EVENTUALLY).until(() -> ask(next, "submit").equals("true"));
    }

    private void filter(int machine, String rule) {
        String table = "table ip firewall { chain input { type filter hook input priority 0; " + rule + "; }; }";
        network.program(machine, List.of("nft", table)).run(0);
    }

    /** @return the leader */
    private int start(String kind, String tls, String driver, Duration electionTimeout) throws IOException {
        CertificateFiles certificates = new CertificateFiles(directory, directory);
        for (int id = 1; id <= 3; id++) {
            CertificateName name = new CertificateName.Member("ports", id);
            certificates.issue(
                    List.of(new CertificateFiles.Request(name, List.of())), Duration.ofDays(365), Duration.ofDays(730));
            String settings = """
                balsa {
                  node.id = %d
                  cluster.name = ports
                  cluster.members = [
                    { id = 1, address = "192.0.2.1:9001" }
                    { id = 2, address = "192.0.2.2:9001" }
                    { id = 3, address = "192.0.2.3:9001" }
                  ]
                  raft.election-timeout = %dms
                  limits.submit-timeout = 3m
                  transport.driver { mode = %s, directory = "%s" }
                }
                """.formatted(id, electionTimeout.toMillis(), driver, directory);
            Path file = Files.writeString(directory.resolve(id + ".conf"), settings + certificates.settings(name, tls));
            List<String> java = JavaCommand.of(
                    ClosedPortProgram.class.getName(), TestNodes.flags("-Xmx512m"), List.of(kind, file.toString()));
            members.put(id, network.program(id, java).piped().started());
        }
        assertThat(members.keySet()).allMatch(id -> ask(id, "submit").equals("true"));
        return awaitLeader(EVENTUALLY);
    }

    /** Waits until all running members follow the same one of them. */
    private int awaitLeader(Duration limit) {
        return await().atMost(limit)
                .until(
                        () -> members.keySet().stream()
                                .map(id -> Integer.valueOf(ask(id, "leader")))
                                .distinct()
                                .toList(),
                        leaders -> leaders.size() == 1 && members.containsKey(leaders.getFirst()))
                .getFirst();
    }

    private String ask(int id, String question) {
        Program member = Objects.requireNonNull(members.get(id));
        member.writeLine(question);
        return member.readLine();
    }
}
