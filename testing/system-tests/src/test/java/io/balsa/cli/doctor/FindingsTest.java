package io.balsa.cli.doctor;

import static io.balsa.cli.doctor.Finding.Grade.FAIL;
import static io.balsa.cli.doctor.Finding.Grade.OK;
import static io.balsa.cli.doctor.Finding.Grade.WARN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.RaftNode;
import io.balsa.cli.client.ClientTls;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.redis.store.KeyValueStore;
import io.balsa.server.node.RunningNode;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.transport.aeron.OffloadProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How bad each thing on a machine is. */
@Tag("thorough")
class FindingsTest {
    private static final long MIB = 1L << 20;

    @TempDir
    private Path folder;

    private BalsaConfig config(String more) throws IOException {
        return BalsaConfig.parse("""
            balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
            balsa.node.id = 1
            balsa.server.port = 0
            balsa.journal.directory = "%s"
            """.formatted(FreePorts.udp(1).getFirst(), folder.resolve("data")), "test")
                .with(more);
    }

    @Test
    void aHealthyMachineHasNothingThatFails() throws IOException {
        List<Finding> findings = new ArrayList<>();
        new Doctor(config("")).look(findings::add);
        assertThat(findings).hasSizeGreaterThan(8);
        assertThat(findings).extracting(Finding::grade).doesNotContain(FAIL);
        assertThat(folder).as("nothing is left behind").isEmptyDirectory();
    }

    @Test
    void offloadIsTriedUnlessItIsNotUsed() throws IOException {
        assertThat(UdpOffload.look(config("balsa.transport.udp.offload = false"))
                        .found())
                .contains("turned off");
        assertThat(UdpOffload.look(config("balsa.transport.driver.mode = dedicated"))
                        .found())
                .contains("embedded");
        assumeTrue(OffloadProbe.obstacle() == null, "this system has no segmentation offload");
        assertThat(UdpOffload.look(config("")).found()).startsWith("works");
    }

    @Test
    void datagramsThatExceedTheMtuOfTheDevicePreventOffload() {
        assertThat(UdpOffload.judgeMtu("wg0", 1420, true, 1344)).isNull();
        assertThat(UdpOffload.judgeMtu("tun0", 1280, false, 1344))
                .extracting(Finding::grade, Finding::remedy)
                .containsExactly(WARN, "set balsa.transport.udp.mtu = 1248");
    }

    @Test
    void aPortThatAnotherProcessHasFails() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Finding finding = new Sockets(config("balsa.admin.port = " + taken.getLocalPort()), false).adminPort();
            assertThat(finding.grade()).isEqualTo(FAIL);
            assertThat(finding.remedy()).contains("balsa.admin.port");
        }
    }

    @Test
    void aProcessThatStandsStillIsNotTakenForAnother() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            List<Finding> findings = new ArrayList<>();
            new Doctor(config("balsa.server.port = " + silent.getLocalPort())).look(findings::add);
            assertThat(findings)
                    .filteredOn(finding -> finding.grade() == FAIL)
                    .extracting(Finding::what)
                    .containsExactly("node");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-NOAUTH Authentication required.\r\n", "$0\r\n\r\n", "* OK IMAP4rev1 ready\r\n", "220 mail"})
    void anotherProgramAtTheRedisPortIsNotTakenForTheNode(String answer) throws IOException {
        try (ServerSocket door = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            assertThat(findingsWhere(door, answer))
                    .filteredOn(finding -> finding.grade() == FAIL)
                    .extracting(Finding::what)
                    .containsExactly("Redis port");
        }
    }

    @Test
    void aNodeThatHasAllItsClientsIsNotToBeEnded() throws IOException {
        BalsaConfig full = config("balsa { server.max-connections = 1, transport.driver.directory = \""
                + folder.resolve("driver") + "\" }");
        try (RunningNode node = RunningNode.start(full);
                RedisClient only = new RedisClient(node.address(), Duration.ofSeconds(30))) {
            assertThat(only.call("PING")).isEqualTo("PONG");
            List<Finding> findings = new ArrayList<>();
            new Doctor(config("balsa.server.port = " + node.address().getPort())).look(findings::add);
            assertThat(findings).extracting(Finding::grade).doesNotContain(FAIL);
            assertThat(findings.getFirst().found()).contains("balsa.server.max-connections");
        }
    }

    @Test
    void aNodeThatWaitsToBeAddedRuns() throws IOException {
        try (ServerSocket door = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String info = "node_id:1\r\ncluster_name:test\r\nleader_id:2\r\nmembers:2@127.0.0.1:1\r\n";
            List<Finding> findings = findingsWhere(door, text(info));
            assertThat(findings).extracting(Finding::grade).doesNotContain(FAIL);
            assertThat(findings.getFirst().found()).isEqualTo("runs, and is not a member yet");
        }
    }

    /** Every cluster has a node 1. */
    @Test
    void aPortThatANodeOfAnotherClusterHasFails() throws IOException {
        BalsaConfig other = config(
                "balsa { cluster.name = other, transport.driver.directory = \"" + folder.resolve("driver") + "\" }");
        try (RunningNode node = RunningNode.start(other)) {
            List<Finding> findings = new ArrayList<>();
            new Doctor(config("balsa.server.port = " + node.address().getPort())).look(findings::add);
            assertThat(findings)
                    .filteredOn(finding -> finding.what().equals("Redis port"))
                    .extracting(Finding::grade)
                    .containsExactly(FAIL);
        }
    }

    @Test
    void littleRoomOnTheDiskWarnsAndNoneFails() throws IOException {
        Disk disk = new Disk(config("balsa.snapshots { min-free-space = 1GiB, min-log-bytes = 1GiB }"));
        assertThat(disk.judge(3000 * MIB).grade()).isEqualTo(OK);
        assertThat(disk.judge(2000 * MIB).grade()).isEqualTo(WARN);
        assertThat(disk.judge(10 * MIB).grade()).isEqualTo(FAIL);
    }

    @Test
    void slowSyncsWarnAndThoseThatEndALeadershipFail() throws IOException {
        Disk disk = new Disk(config(""));
        assertThat(disk.judge(micros(300)).grade()).isEqualTo(OK);
        assertThat(disk.judge(micros(20_000)).grade()).isEqualTo(WARN);
        assertThat(disk.judge(micros(60_000_000)).grade()).isEqualTo(FAIL);
        assertThat(new Disk(config("balsa.journal.durability = page-cache"))
                        .syncs()
                        .grade())
                .isEqualTo(OK);
    }

    private static Histogram micros(long value) {
        Histogram histogram = new Histogram(2);
        histogram.recordValue(value);
        return histogram;
    }

    @Test
    void tooFewDescriptorsWarnOrFail() {
        assertThat(Descriptors.judge(20_000, 10_000).grade()).isEqualTo(OK);
        assertThat(Descriptors.judge(1024, 10_000).grade()).isEqualTo(WARN);
        assertThat(Descriptors.judge(64, 10_000).grade()).isEqualTo(FAIL);
    }

    @Test
    void aQuotaOrASingleProcessorWarns() throws IOException {
        Path free = Files.writeString(folder.resolve("free"), "max 100000\n");
        Path limited = Files.writeString(folder.resolve("limited"), "150000 100000\n");
        assertThat(new Processors(2, List.of(free)).look().grade()).isEqualTo(OK);
        assertThat(new Processors(1, List.of(free)).look().grade()).isEqualTo(WARN);
        assertThat(new Processors(8, List.of(free, limited)).look().found()).contains("150000 us in every 100000 us");
    }

    @Test
    void aSlowOrWrongClockWarns() {
        Instant now = Instant.parse("2027-01-01T00:00:00Z");
        assertThat(Clock.judge(30, now, Map.of(2, 800L)).grade()).isEqualTo(OK);
        assertThat(Clock.judge(1500, now, Map.of()).remedy()).contains("tsc");
        assertThat(Clock.judge(30, Instant.EPOCH, Map.of()).grade()).isEqualTo(WARN);
    }

    @Test
    void aClockThatIsNotThatOfAnotherMemberWarns() throws IOException {
        Finding clock = clockBeside(
                Map.of("clock_ms", Instant.now().plus(Duration.ofDays(1)).toEpochMilli()));
        assertThat(clock.grade()).isEqualTo(WARN);
        assertThat(clock.found()).containsPattern("the clock of node 2 is 2\\d\\.\\d hours ahead of this one");
    }

    @Test
    void aClusterTimeThatIsAheadFailsAndNamesTheRepair() throws IOException {
        Finding clock = clockBeside(Map.of("role", "leader", "cluster_time_ahead_ms", 31_536_000_000L));
        assertThat(clock.grade()).isEqualTo(FAIL);
        assertThat(clock.found()).contains("365.0 days ahead");
        assertThat(clock.remedy()).contains("balsa time reset");
    }

    /** What doctor says of the clock of node 1, which is down, while node 2 reports these values. */
    private Finding clockBeside(Map<String, ?> reported) throws IOException {
        BalsaConfig own = config("""
            balsa.cluster.members = [{ id = 1, address = "127.0.0.1:%d" }, { id = 2, address = "127.0.0.1:%d" }]
            """.formatted(FreePorts.udp(2).toArray()));
        try (RaftNode other = RaftNode.builder(
                        own.with("balsa { node.id = 2, journal.directory = \"" + folder.resolve("other") + "\" }"))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new KeyValueStore(1024, 1024))
                .start()) {
            other.addStatusValues(() -> reported);
            List<Finding> findings = new ArrayList<>();
            new Doctor(own, ClientTls.OFF, AeronClientTransport::open).look(findings::add);
            return findings.getLast();
        }
    }

    /** What doctor says of a node at whose Redis port everybody gets that answer. */
    private List<Finding> findingsWhere(ServerSocket door, String answer) throws IOException {
        Thread.startVirtualThread(() -> {
            while (!door.isClosed()) {
                try (Socket client = door.accept()) {
                    client.getInputStream().read(new byte[1000]);
                    client.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
                } catch (IOException e) {
                    // The next one is answered.
                }
            }
        });
        List<Finding> findings = new ArrayList<>();
        new Doctor(config("balsa.server.port = " + door.getLocalPort())).look(findings::add);
        return findings;
    }

    private static String text(String info) {
        return "$" + info.length() + "\r\n" + info + "\r\n";
    }

    @Test
    void tooLittleSharedMemoryWarnsUnlessThePlaceWasChosen() throws IOException {
        assertThat(new SharedMemory(config(""), false).judge(MIB).grade()).isEqualTo(WARN);
        String chosen = "balsa.transport.driver.directory = \"" + folder + "\"";
        assertThat(new SharedMemory(config(chosen), false).judge(MIB).grade()).isEqualTo(FAIL);
        assertThat(new SharedMemory(config(chosen), false).look().grade()).isEqualTo(OK);
    }
}
