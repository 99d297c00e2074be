package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.harness.TestDisk;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.Transport;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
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
            client.connect(fixture.membership().all().getFirst().address());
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

    @Tag("thorough")
    @Test
    void whereMemoryRunsOutLinksGoOn() {
        assertThat(runInSmallMemory(SmallMemory.class, "")).contains("no room for the buffers of one more link");
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"plain", "tls", "growing", "neighbours"})
    void clientsLeaveRoomForMembers(String scenario) {
        String log = runInSmallMemory(CrowdedNode.class, scenario);
        if (!scenario.equals("neighbours")) {
            assertThat(log).contains("is not served", "has no room for the buffers of another client");
        }
    }

    @Tag("thorough")
    @Test
    void spareLinksGiveUpTheirSpace() {
        assertThat(runInSmallMemory(CrowdedNode.class, "spares")).contains("closing the spare links");
    }

    @Tag("thorough")
    @Test
    void otherUsersSeeTheReserveOfAPrivateDirectoryWhenSpaceIsScarce() throws IOException {
        Path small = TestDisk.inMemory(parent.resolve("small"), SmallMemory.MIB).path();
        MemberReserve reserve = new MemberReserve(5, 7);
        Set<PosixFilePermission> usual = Files.getPosixFilePermissions(Files.createDirectory(parent.resolve("usual")));
        try (DriverDirectory directory = DriverDirectory.create(small, "node")) {
            directory.publishReserve(reserve.encode());

            assertThat(MemberReserve.in(small)).isEqualTo(reserve);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.path())))
                    .isEqualTo("rwx------");
            File[] notices = small.toFile().listFiles(entry -> new File(entry, MemberReserve.FILE).exists());
            assertThat(notices).hasSize(1);
            assertThat(Files.getPosixFilePermissions(notices[0].toPath())).isEqualTo(usual);
        }
        assertThat(small).isEmptyDirectory();
    }

    private String runInSmallMemory(Class<?> main, String argument) {
        TestDisk disk = TestDisk.inMemory(parent.resolve("small"), SmallMemory.MIB);
        List<String> flags = List.of("-Xmx128m", "-XX:-CreateCoredumpOnCrash", "-XX:ErrorFile=/dev/null");
        return Program.java(flags, main, disk.path(), parent, argument).run(0);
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
