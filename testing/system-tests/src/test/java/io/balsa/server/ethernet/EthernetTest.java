package io.balsa.server.ethernet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.api.Identity;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.cli.process.JavaCommand;
import io.balsa.harness.Program;
import io.balsa.internal.security.CertificateName;
import io.balsa.server.cluster.TestNodes;
import io.balsa.upgrade.Build;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters whose datagrams pass network devices, with the default settings. */
@Tag("thorough")
@Timeout(400)
class EthernetTest {
    /** A built checkout of the last release. */
    private static final String RELEASE = "BALSA_RELEASE";

    private static final String FALLBACK = "one by one";
    private static final int DEFAULT_MTU = 1344;
    private static final int MAX_ROUNDS = 100;

    @TempDir
    private Path directory;

    private final List<Program> members = new ArrayList<>();
    private Ethernet network;
    private @Nullable Program client;
    private int rounds;

    @BeforeEach
    void build() {
        assumeTrue(Ethernet.isPossible(), "needs root, ip, nft, ethtool and tcpdump");
        network = new Ethernet();
        network.build();
    }

    @AfterEach
    void close() {
        if (network != null) {
            network.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"nodes, require", "hosts, off"})
    void runsPassDevicesWithAndWithoutOffloads(String kind, String tls) throws IOException {
        start(kind, tls, "", List.of());
        runWithAndWithoutDeviceOffloads();
    }

    /** The old member first leads, and then follows. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aMemberOfTheLastReleaseTakesPart(int oldMember) throws IOException {
        assumeTrue(System.getenv(RELEASE) != null, RELEASE + " names no built checkout of the last release");
        start("nodes", "off", "", List.of(oldMember));
        runWithAndWithoutDeviceOffloads();
    }

    private void runWithAndWithoutDeviceOffloads() {
        network.deviceOffloads(true);
        assertThat(capture()).as("runs on the bridge").anyMatch(length -> length > DEFAULT_MTU);
        network.deviceOffloads(false);
        assertThat(capture()).contains(DEFAULT_MTU).allMatch(length -> length <= DEFAULT_MTU);
        assertThat(members).allSatisfy(member -> assertThat(member.output()).doesNotContain(FALLBACK));
        assertThat(client().output()).doesNotContain(FALLBACK);
    }

    /** The lengths of the UDP packets on the bridge while runs are received. There is no IP fragment among them. */
    private List<Integer> capture() {
        Path file = directory.resolve("capture-" + rounds);
        List<String> command = List.of(
                "tcpdump",
                "-Z",
                "root",
                "--immediate-mode",
                "-U",
                "-s",
                "64",
                "-i",
                "bridge",
                "-w",
                file.toString(),
                "ip");
        Program tcpdump = network.program("switch", command).started();
        await().atMost(Duration.ofMinutes(1)).until(() -> tcpdump.output().contains("listening on"));
        long before = saved("received");
        loadUntil(() -> saved("received") > before + 2 * EthernetProgram.COMMANDS);
        tcpdump.process().destroy();
        tcpdump.awaitExit();
        assertThat(Program.of("tcpdump", "-n", "-r", file, "ip[6:2] & 0x3fff != 0")
                        .run(0))
                .as("IP fragments")
                .doesNotContain(" IP ");
        return Pattern.compile("UDP, length (\\d+)")
                .matcher(Program.of("tcpdump", "-qn", "-r", file, "udp").run(0))
                .results()
                .map(match -> Integer.valueOf(match.group(1)))
                .distinct()
                .toList();
    }

    @Test
    void aPathWithASmallerMtuStillCommits() throws IOException {
        network.onEachMachine("ip link set eth0 mtu 1280");
        start("nodes", "off", "", List.of());
        loadUntilFallback("its path's MTU is too small");
    }

    /** On input the loss is silent, and on output the sender's system call fails. */
    @ParameterizedTest
    @ValueSource(strings = {"input", "output"})
    void aPathThatDropsOnlyRunsStillCommits(String hook) throws IOException {
        network.deviceOffloads(true);
        network.onEachMachine("nft add table ip faults; nft add chain ip faults runs \"{ type filter hook " + hook
                + " priority 0; }\"; nft add rule ip faults runs meta length gt 1500 drop");
        start("nodes", "off", "", List.of());
        loadUntilFallback("its path drops runs");
    }

    /** The queue holds more than the socket, so the socket fills before anything is dropped. */
    @Test
    void aFullSocketIsBackPressure() throws IOException {
        String shaper = "tc qdisc replace dev eth0 root tbf rate 40mbit burst 100kb limit 20mb";
        assumeTrue(network.program(1, List.of("sh", "-c", shaper)).started().awaitExit() == 0, "the kernel has no tbf");
        network.onEachMachine(shaper);
        start("nodes", "off", "balsa.transport.udp.send-buffer = 64KiB\n", List.of());
        loadUntil(() -> saved("sent") > 0);
        long before = fullSockets();
        loadUntil(() -> fullSockets() > before);
        assertThat(members).allSatisfy(member -> assertThat(member.output()).doesNotContain(FALLBACK));
    }

    /** Of all members, because any of them may lead. */
    private long fullSockets() {
        return IntStream.rangeClosed(1, 3)
                .mapToLong(id -> udpStatistic(id, "UdpSndbufErrors"))
                .sum();
    }

    private long udpStatistic(int machine, String name) {
        String output = network.program(machine, List.of("nstat", "-asz", name)).run(0);
        return Long.parseLong(output.replaceFirst("(?s).*" + name + " +(\\d+).*", "$1"));
    }

    private void loadUntilFallback(String reason) {
        loadUntil(() -> client().output().contains(reason)
                && members.stream().anyMatch(member -> member.output().contains(reason)));
        loadUntil(() -> true);
        for (Program member : members) {
            assertThat(member.output().lines().filter(line -> line.contains(FALLBACK)))
                    .as("one line for each destination")
                    .hasSizeLessThanOrEqualTo(3);
        }
    }

    /** Every command must be applied, by every member. */
    private void loadUntil(BooleanSupplier condition) {
        do {
            assertThat(++rounds).isLessThan(MAX_ROUNDS);
            assertThat(ask(client(), "")).isEqualTo(EthernetProgram.COMMANDS);
            for (Program member : members) {
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> ask(member, "applied") == (long) rounds * EthernetProgram.COMMANDS);
            }
        } while (!condition.getAsBoolean());
    }

    private Program client() {
        return Objects.requireNonNull(client);
    }

    private long saved(String direction) {
        return members.stream().mapToLong(member -> ask(member, direction)).sum();
    }

    private static long ask(Program program, String question) {
        program.writeLine(question);
        return Long.parseLong(program.readLine());
    }

    /** Member 1 has the highest priority. */
    private void start(String kind, String tls, String settings, List<Integer> oldMembers) throws IOException {
        String list = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> "{ id = %d, address = \"%s\", priority = %d }"
                        .formatted(id, EthernetProgram.MEMBERS.get(id - 1), id == 1 ? 5 : 1))
                .collect(Collectors.joining(", "));
        for (int id = 1; id <= 3; id++) {
            String own = "balsa { node.id = %d, cluster { name = ethernet, members = [%s] } }\n".formatted(id, list);
            List<String> arguments =
                    List.of("member", kind, file(new CertificateName.Member("ethernet", id), tls, own + settings));
            members.add(start(id, arguments, oldMembers.contains(id)));
        }
        members.forEach(member -> assertThat(member.readLine()).isEqualTo("started"));
        CertificateName name = new CertificateName.Client("ethernet", new Identity("admin", Identity.Role.OPERATE));
        client = start(Ethernet.CLIENT, List.of("client", kind, file(name, tls, "")), false);
        assertThat(client.readLine()).isEqualTo("started");
    }

    private Program start(int machine, List<String> arguments, boolean isOld) {
        List<String> command = new ArrayList<>(
                JavaCommand.of(EthernetProgram.class.getName(), TestNodes.flags("-Xmx512m"), arguments));
        if (isOld) {
            Path programs = Path.of(System.getProperty("repository.root"), "testing/system-tests/target/test-classes");
            Path release = Build.jarOf(Path.of(System.getenv(RELEASE)));
            command.set(command.indexOf("-cp") + 1, release + File.pathSeparator + programs);
            // The archive holds this build's classes, and the JVM would refuse it on the standard output.
            command.removeIf(flag -> flag.startsWith("-XX:SharedArchiveFile="));
        }
        return network.program(machine, command).piped().started();
    }

    private String file(CertificateName holder, String tls, String settings) throws IOException {
        CertificateFiles certificates = new CertificateFiles(directory, directory);
        certificates.issue(
                List.of(new CertificateFiles.Request(holder, List.of())), Duration.ofDays(365), Duration.ofDays(730));
        String drivers = "balsa.transport.driver.directory = \"" + directory + "\"\n";
        return Files.writeString(
                        Files.createTempFile(directory, "", ".conf"),
                        settings + drivers + certificates.settings(holder, tls))
                .toString();
    }
}
