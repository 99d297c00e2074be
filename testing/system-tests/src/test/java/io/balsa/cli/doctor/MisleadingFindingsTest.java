package io.balsa.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.ClientTls;
import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cases in which the usual finding or remedy would be untrue. */
class MisleadingFindingsTest {
    @TempDir
    private Path folder;

    /** The member's address is one that is reserved for documentation, so no machine has it. Nothing is sent there. */
    private BalsaConfig config() {
        return BalsaConfig.parse("""
            balsa.cluster { name = test, members = [{ id = 1, address = "203.0.113.7:9001" }] }
            balsa { node.id = 1, server.port = 0, journal.directory = "%s" }
            """.formatted(folder.resolve("data")), "test");
    }

    @Test
    void aQuotaOfAParentGroupCounts() throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve("pod/app")).resolve("cpu.max"), "max 100000\n");
        Files.writeString(folder.resolve("pod/cpu.max"), "50000 100000\n");
        assertThat(processors("0::/pod/app").found()).contains("50000 us in every 100000 us");
    }

    @Test
    void aQuotaOfCgroupV1Counts() throws IOException {
        Path group = Files.createDirectories(folder.resolve("cpu,cpuacct"));
        Files.writeString(group.resolve("cpu.cfs_period_us"), "100000\n");
        Files.writeString(group.resolve("cpu.cfs_quota_us"), "-1\n");
        assertThat(processors("4:cpu,cpuacct:/docker/1").grade()).isEqualTo(Finding.Grade.OK);
        Files.writeString(group.resolve("cpu.cfs_quota_us"), "50000\n");
        assertThat(processors("4:cpu,cpuacct:/docker/1").found()).contains("50000 us in every 100000 us");
    }

    private Finding processors(String group) {
        return new Processors(4, Processors.limitsOf(folder, List.of("5:memory:/other", group))).look();
    }

    @Test
    void aFileInPlaceOfTheDataDirectoryFails() throws IOException {
        Files.createFile(folder.resolve("data"));
        assertThat(new Disk(config()).space().found()).endsWith("data is not a directory");
    }

    @Test
    void anotherMachinesAddressIsNotBlamedOnAProcess() {
        assertThat(new Sockets(config(), false).peerPort().remedy())
                .startsWith("that is not an address of this machine");
    }

    @Test
    void aNodeWithoutAKnownPortIsNotSaidToBeDown() {
        assertThat(OwnNode.of(config(), ClientTls.OFF).look().found()).startsWith("cannot be asked");
    }
}
