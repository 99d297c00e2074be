package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.spi.ClientTransport;
import io.balsa.spi.Transport;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the buffers of links need, and what happens where there is less. */
@Timeout(120)
class DriverSpaceTest {
    private static final int PAGE_BYTES = 4096;

    @TempDir
    Path parent;

    @Test
    void whatIsReckonedWithIsWhatADriverTakes() throws IOException {
        AeronConfig config = Configs.with(DriverMode.EMBEDDED, parent.toString());
        try (AeronFixture fixture = new AeronFixture(config)) {
            Transport one = fixture.open(1);
            ClientTransport client = fixture.openClient();
            client.connect(fixture.membership().find(1).address());
            Turns.until(() -> Turns.turn(one, client) && client.isConnected());
            long needed = DriverSpace.ofClient(config.links()).neededBytes();
            assertThat(bytesOf("client")).isBetween(needed - PAGE_BYTES, needed);
        }
    }

    @Test
    void aClientsNeedsFitAContainer() {
        assertThat(DriverSpace.ofClient(AeronConfig.defaults().links()).expectedBytes())
                .isLessThan(16 << 20);
    }

    @Test
    void whereMemoryRunsOutLinksGoOn() throws IOException, InterruptedException {
        assertThat(runInSmallMemory(SmallMemory.class, "")).contains("no room for the buffers of one more link");
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"plain", "tls", "growing", "neighbours"})
    void clientsLeaveRoomForMembers(String scenario) throws IOException, InterruptedException {
        String log = runInSmallMemory(CrowdedNode.class, scenario);
        if (!scenario.equals("neighbours")) {
            assertThat(log).contains("is not served", "has no room for the buffers of another client");
        }
    }

    private String runInSmallMemory(Class<?> main, String argument) throws IOException, InterruptedException {
        assumeTrue(hasNamespaces(), "this process may not mount a file system in a namespace of its own");
        String mount = "mount -t tmpfs -o size=" + SmallMemory.MIB + "m tmpfs \"$0\" && exec \"$@\"";
        Path log = parent.resolve("log");
        Path directory = Files.createDirectory(parent.resolve("small"));
        Process process = new ProcessBuilder(
                        "unshare",
                        "-rm",
                        "sh",
                        "-c",
                        mount,
                        directory.toString(),
                        ProcessHandle.current().info().command().orElseThrow(),
                        "@" + System.getProperty("repository.root") + "/jvm.args",
                        "-Xmx128m",
                        "-XX:-CreateCoredumpOnCrash",
                        "-XX:ErrorFile=/dev/null",
                        "-cp",
                        System.getProperty("java.class.path"),
                        main.getName(),
                        directory.toString(),
                        parent.toString(),
                        argument)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(100, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
            return Files.readString(log);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static boolean hasNamespaces() throws InterruptedException {
        try {
            return new ProcessBuilder("unshare", "-rm", "true").start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    private long bytesOf(String owner) throws IOException {
        try (Stream<Path> files = Files.walk(parent)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.toString().contains("balsa-" + owner))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
