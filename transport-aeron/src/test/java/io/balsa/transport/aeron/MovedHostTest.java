package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.client.link.ClientLinks;
import io.balsa.internal.client.link.Link;
import io.balsa.internal.client.link.LinkSource;
import io.balsa.internal.client.link.LinkTimes;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Names of hosts, and members that get another address behind the same name. */
@Timeout(60)
class MovedHostTest {
    private static final String HOSTS_FILE = "jdk.net.hosts.file";

    @TempDir
    Path directory;

    private final RecordedFrames heard = new RecordedFrames();
    private Path hosts;

    @BeforeEach
    void useOwnNames() {
        hosts = directory.resolve("hosts");
        System.setProperty(HOSTS_FILE, hosts.toString());
    }

    @AfterEach
    void useTheSystemsNames() {
        System.clearProperty(HOSTS_FILE);
    }

    @Test
    @EnabledOnOs(OS.LINUX) // where all of 127.0.0.0/8 is this machine
    void aMemberThatMovedIsFoundByMembersAndClients() throws IOException {
        int[] ports = AeronFixture.freePorts(2);
        Membership members = Membership.of(
                List.of(new Member(1, "127.0.0.1:" + ports[0], 1), new Member(2, "moving:" + ports[1], 1)));
        Files.writeString(hosts, "127.0.0.1 moving");
        try (Transport one = open(members, 1);
                ClientTransport client = AeronClientTransport.open(Configs.fast())) {
            one.connect(members);
            client.connect("moving:" + ports[1]);
            try (Transport two = open(members, 2)) {
                untilHeard(one, two, client);
            }
            Files.writeString(hosts, "127.0.0.2 moving");
            try (Transport two = open(members, 2)) {
                untilHeard(one, two, client);
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("thorough")
    void everyAddressOfANameIsTriedByMembersAndClients() throws IOException {
        int[] ports = AeronFixture.freePorts(2);
        Membership members = Membership.of(
                List.of(new Member(1, "127.0.0.1:" + ports[0], 1), new Member(2, "several:" + ports[1], 1)));
        Files.writeString(hosts, "127.0.0.1 several");
        try (Transport two = open(members, 2)) {
            Files.writeString(hosts, "127.0.0.2 several\n127.0.0.1 several");
            try (Transport one = open(members, 1);
                    ClientTransport client = AeronClientTransport.open(Configs.fast())) {
                one.connect(members);
                ClientLinks links = new ClientLinks(
                        LinkSource.of(client),
                        new LinkTimes(500_000_000, 100_000_000, System.nanoTime()),
                        (_, _, _, _) -> {});
                Link link = links.acquire("several:" + ports[1]);
                Turns.until(() -> {
                    Turns.send(one, 2);
                    Turns.send(link.transport());
                    links.poll(System.nanoTime(), Long.MAX_VALUE / 16, 10);
                    links.flush();
                    return Turns.turn(one, new RecordedFrames())
                            && Turns.turn(two, heard)
                            && !heard.fromPeers.isEmpty()
                            && !heard.fromClients.isEmpty();
                });
                assertThat(link.transport().triedAddresses()).isEqualTo("127.0.0.2 and 127.0.0.1");
            }
        }
    }

    private void untilHeard(Transport one, Transport two, ClientTransport client) {
        heard.fromPeers.clear();
        heard.fromClients.clear();
        Turns.until(() -> {
            Turns.send(one, 2);
            Turns.send(client);
            return Turns.turn(one, client)
                    && Turns.turn(two, heard)
                    && !heard.fromPeers.isEmpty()
                    && !heard.fromClients.isEmpty();
        });
    }

    private static Transport open(Membership members, int id) {
        return AeronTransport.open(new NodeIdentity("test", 0, id), members, 1, Configs.fast());
    }

    @Test
    void aHostsFileIsReadAsTheJvmReadsIt() throws IOException {
        Files.writeString(hosts, """
            # 10.0.0.9 a
            10.0.0.1 b a # c
            ::1 a
            10.0.0.2   aa
            """);
        assertThat(NameService.find("a")).containsExactly(address("10.0.0.1"), address("::1"));
        assertThat(NameService.find("aa")).containsExactly(address("10.0.0.2"));
        assertThat(NameService.inFile(hosts, "c")).isEmpty();
    }

    @Test
    void theOperatingSystemIsAskedAsTheJvmAsksIt() throws IOException {
        useTheSystemsNames();
        assertThat(NameService.find("localhost")).startsWith(InetAddress.getByName("localhost"));
    }

    private static InetAddress address(String literal) {
        return InetAddress.ofLiteral(literal);
    }
}
