package io.balsa.server.ethernet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
    private final EthernetCluster cluster = new EthernetCluster(network);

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
        cluster.killAll();
        network.close();
    }

    /** Followers that forward commands leave no ICMP reply for a probe. Without load, the group of the hosts sleeps. */
    @ParameterizedTest
    @CsvSource({"nodes, off, embedded, true", "nodes, require, dedicated, false", "hosts, require, embedded, false"})
    void aKilledLeaderIsReplacedBeforeTheElectionTimeout(String kind, String tls, String driver, boolean isLoaded)
            throws Exception {
        int leader = start(kind, tls, driver, LONG_TIMEOUT);
        if (isLoaded) {
            cluster.ids().forEach(id -> cluster.ask(id, "load"));
        }
        replace(leader, BEFORE_TIMEOUT);
    }

    @Test
    void withoutIcmpTheElectionTimeoutReplacesIt() throws Exception {
        for (int id = 1; id <= 3; id++) {
            network.filter(id, "ip protocol icmp drop");
        }
        replace(start("nodes", "off", "embedded", Duration.ofSeconds(1)), EVENTUALLY);
    }

    @Test
    void aFirewallThatRejectsOneFollowerDoesNotDeposeTheLeader() throws IOException {
        int leader = start("nodes", "off", "embedded", LONG_TIMEOUT);
        int follower = leader % 3 + 1;
        String term = cluster.ask(leader, "term");

        network.filter(leader, "ip saddr 192.0.2." + follower + " ip protocol udp reject");
        await().atMost(BEFORE_TIMEOUT)
                .until(() -> cluster.ask(follower, "leader").equals("0"));
        assertThat(cluster.ask(leader, "submit")).isEqualTo("true");

        network.program(leader, List.of("nft", "delete table ip firewall")).run(0);
        assertThat(cluster.awaitLeader(EVENTUALLY)).isEqualTo(leader);
        assertThat(cluster.ids()).allMatch(id -> cluster.ask(id, "term").equals(term));
    }

    /** Flows that began while the rule was missing stay untranslated, so only a new source port reaches the member. */
    @Test
    void aMemberReturnsBehindAPortThatIsPublishedAgain() throws Exception {
        String publish = "nft add rule ip published prerouting udp dport 9001 dnat to 192.0.2.33";
        network.on(3, "ip addr add 192.0.2.33/24 dev eth0");
        // Counts Aeron's setup frames that arrive untranslated.
        String count = "ct state new ip saddr 192.0.2.%d ip daddr 192.0.2.3 udp dport 9001 @th,112,8 5 counter";
        network.filter(3, count.formatted(1) + "; " + count.formatted(2));
        network.on(3, "nft 'table ip published { chain prerouting { type nat hook prerouting priority -100; }; }'");
        network.on(3, publish);
        cluster.start(directory, "nodes", "off", id -> id == 3 ? "transport.udp.bind-address = 192.0.2.33" : "");

        cluster.kill(3);
        network.on(3, "nft flush chain ip published prerouting");
        await("both members have renewed their link")
                .atMost(EVENTUALLY)
                .until(() -> !network.on(3, "nft list table ip firewall").contains("packets 0 "));
        network.on(3, publish);
        cluster.restart(3);

        cluster.commit(cluster.awaitLeader(LONG_TIMEOUT), "submit");
        cluster.commit(3, "submit");
    }

    private void replace(int leader, Duration limit) throws InterruptedException {
        cluster.kill(leader);
        cluster.commit(cluster.awaitLeader(limit), "submit");
    }

    /** @return the leader */
    private int start(String kind, String tls, String driver, Duration electionTimeout) throws IOException {
        String settings = "raft.election-timeout = %dms, transport.driver.mode = %s"
                .formatted(electionTimeout.toMillis(), driver);
        return cluster.start(directory, kind, tls, _ -> settings);
    }
}
