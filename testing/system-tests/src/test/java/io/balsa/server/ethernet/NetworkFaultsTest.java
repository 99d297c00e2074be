package io.balsa.server.ethernet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster recovers by itself from faults of its network. Each machine has its default route on a second interface. */
@Tag("thorough")
@Timeout(400)
class NetworkFaultsTest {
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
        network.addSecondNetwork();
    }

    @AfterEach
    void close() throws InterruptedException {
        cluster.killAll();
        network.close();
    }

    /** The sockets from the outage work as they are, so its length does not matter. */
    @ParameterizedTest
    @CsvSource({"nodes, off", "hosts, require"})
    void membersKeepTheirSourceAddressWhileTheirInterfacesAreDown(String kind, String tls) throws IOException {
        cluster.start(directory, kind, tls, _ -> "");
        List<String> before = cluster.ids().stream()
                .flatMap(id -> sendingSockets(id).stream())
                .toList();

        network.onEachMachine("ip link set eth0 down");
        for (int id : cluster.ids()) {
            // One new socket may be that of a probe.
            assertThat(awaitSockets(id, 2, socket -> !before.contains(socket)))
                    .allMatch(socket -> socket.startsWith("192.0.2."));
        }
        network.onEachMachine("ip link set eth0 up");

        commitOnAll("submit");

        // A network manager also removes the address, so that no socket can be bound.
        cluster.ids().forEach(id -> network.on(id, "ip addr flush dev eth0"));
        cluster.ids().forEach(id -> cluster.member(id).awaitOutput("Cannot assign requested address"));
        cluster.ids().forEach(id -> network.on(id, "ip addr add 192.0.2." + id + "/24 dev eth0"));

        commitOnAll("submit");
    }

    /** Member 1 listens on all addresses. Member 2 is behind NAT, on an interface without multicast like WireGuard's. */
    @ParameterizedTest
    @CsvSource({"hosts, off", "nodes, require"})
    void bindAddressesAndOtherDriversSurviveAnOutage(String kind, String tls) throws IOException {
        network.on(2, """
            ip link set eth0 multicast off
            ip addr add 203.0.113.2/32 dev eth0
            nft 'table ip translate {
              chain inward { type nat hook prerouting priority -100; udp dport 9001 dnat to 203.0.113.2; }
              chain outward { type nat hook postrouting priority 100; snat to 192.0.2.2; }
            }'
            """);
        List<String> settings = List.of(
                "transport.udp.bind-address = \"0.0.0.0\"",
                "transport { udp.bind-address = \"203.0.113.2\", driver.mode = dedicated }",
                "transport.driver.mode = external");
        cluster.start(directory, kind, tls, id -> settings.get(id - 1));

        network.onEachMachine("ip link set eth0 down");
        awaitSockets(1, 2, socket -> socket.startsWith("198.51.100."));
        network.onEachMachine("ip link set eth0 up");

        commitOnAll("submit");
        awaitSockets(1, 2, socket -> socket.startsWith("192.0.2."));
        assertThat(sendingSockets(2)).allMatch(socket -> socket.startsWith("203.0.113.2:"));
        assertThat(sendingSockets(3)).allMatch(socket -> socket.startsWith("192.0.2.3:"));
    }

    @ParameterizedTest
    @CsvSource({"nodes, off, embedded", "hosts, require, embedded", "nodes, require, dedicated"})
    void linksOverANarrowPathGoOnWithShorterDatagrams(String kind, String tls, String driver) throws IOException {
        network.deviceOffloads(false);
        int leader = cluster.start(directory, kind, tls, _ -> "transport.driver.mode = " + driver);
        int follower = leader % 3 + 1;
        cluster.commit(follower, "call");
        cluster.ids().forEach(id -> network.filter(id, "meta length gt 1280 drop"));

        commitOnAll("submit long");
        cluster.commit(follower, "call long");

        for (int id : cluster.ids()) {
            cluster.member(id).awaitOutput("Lower balsa.transport.udp.mtu");
            assertThat(cluster.member(id).output()).containsPattern("the path to 192.0.2.\\d:\\d+ drops datagrams of");
        }
    }

    /** One member has the filter before it is busy enough for runs, and the others get it while they use them. */
    @ParameterizedTest
    @CsvSource({"nodes, require", "hosts, off"})
    void failedSystemCallsAreReportedWithTheirCause(String kind, String tls) throws IOException {
        int leader = cluster.start(directory, kind, tls, _ -> "raft.election-timeout = 10s");
        int follower = leader % 3 + 1;

        assertFallsBackFromRefusedCalls(follower);
        assertReportsBlackholeRoute(leader, "192.0.2." + follower);
        assertFallsBackFromRefusedCalls(follower % 3 + 1);
        assertFallsBackFromRefusedCalls(leader);

        commitOnAll("submit long");
        assertThat(cluster.ids()).noneMatch(id -> cluster.member(id).output().contains("altered data"));
    }

    private void assertFallsBackFromRefusedCalls(int id) {
        assertThat(cluster.ask(id, "refuse")).isEqualTo("true");
        await().atMost(EthernetCluster.EVENTUALLY)
                .until(() -> cluster.ask(id, "burst").equals("true")
                        && cluster.member(id).output().contains("the operating system refuses"));
    }

    private void assertReportsBlackholeRoute(int id, String peer) {
        cluster.commit(id, "burst");
        network.on(id, "ip route add blackhole " + peer);
        cluster.commit(id, "burst");
        cluster.member(id).awaitOutput("blackhole route. Check: ip route get " + peer);
        // Warnings wait in a queue. Once that of a later fault is written, none about the blackhole is left.
        network.on(id, "ip route replace prohibit " + peer);
        cluster.member(id).awaitOutput("Permission denied");
        network.on(id, "ip route del prohibit " + peer);

        commitOnAll("submit long");
        assertThat(cluster.member(id).output()).doesNotContain("MTU");
    }

    private void commitOnAll(String request) {
        cluster.ids().forEach(id -> cluster.commit(id, request));
    }

    /** Waits until so many sending sockets match, and returns all. */
    private List<String> awaitSockets(int machine, int count, Predicate<String> condition) {
        return await().atMost(EthernetCluster.EVENTUALLY)
                .until(
                        () -> sendingSockets(machine),
                        sockets -> sockets.stream().filter(condition).count() >= count);
    }

    /** The local address and port of each socket that is connected to a member. */
    private List<String> sendingSockets(int machine) {
        return Pattern.compile("([\\d.]+)]?(:\\d+) +\\S+:9001")
                .matcher(network.on(machine, "ss -Hun"))
                .results()
                .map(match -> match.group(1) + match.group(2))
                .toList();
    }
}
