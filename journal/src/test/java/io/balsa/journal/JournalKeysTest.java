package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.BalsaConfig;
import io.balsa.config.ReferenceKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalKeysTest extends ReferenceKeys {
    private static final String MINIMAL = """
        balsa.cluster.name = test
        balsa.cluster.members = [ { id = 7, address = "127.0.0.1:9001" } ]
        balsa.node.id = 7
        """;

    @Test
    void theDefaultsAreThoseOfTheRecord() {
        JournalConfig config = BalsaConfig.parse(MINIMAL, "n.conf").section(JournalConfig.class);

        assertThat(config).isEqualTo(JournalConfig.of(Path.of("data/node-7").toAbsolutePath()));
    }

    @Test
    void theDirectoryMayBeginWithTheHomeDirectory(@TempDir Path folder) throws IOException {
        Path home = Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")));
        Path file =
                Files.writeString(folder.resolve("n.conf"), MINIMAL + "balsa.journal.directory = \"~/data/node-7\"");
        assertThat(BalsaConfig.load(file).section(JournalConfig.class).directory())
                .isEqualTo(home.resolve("data/node-7"));

        Path ofEarlierRelease = Files.createDirectories(folder.resolve("~/data/node-7"));
        assertThatThrownBy(() -> BalsaConfig.load(file))
                .hasMessageContaining("an earlier release has made " + ofEarlierRelease);
    }

    @Test
    void aVariableWithinQuotesIsRefused() {
        assertThatThrownBy(() -> BalsaConfig.parse(MINIMAL + "balsa.journal.directory = \"$HOME/data\"", "n.conf"))
                .hasMessageContainingAll("balsa.journal.directory", "not expanded");
    }

    @Test
    void toBuilderKeepsEveryValue() {
        JournalConfig config = BalsaConfig.parse(MINIMAL + """
            balsa.journal {
              directory = elsewhere, durability = page-cache, write-mode = channel, segment-size = 1MiB
              max-record-length = 65KiB, prepare-ahead = 66KiB, prepare-below = 67KiB, prepare-limit = 68KiB
              pool-size = 73KiB, max-sync-delay = 74us, cache-size = 75KiB
              pacing-min-free-space = 76KiB, max-pending-deletions = 77
              index-entries = 69, stall-wait = 70ms, close-wait = 71ms, lock-wait = 72ms
            }
            """, "n.conf").section(JournalConfig.class);

        assertThat(config.toBuilder().build()).isEqualTo(config);
        assertThat(config.pacingMinFreeSpace()).isEqualTo(76 << 10);
        assertThat(config.maxPendingDeletions()).isEqualTo(77);
    }

    @Test
    void aRecordThatDoesNotFitIntoASegmentIsAnError() {
        assertThatThrownBy(() -> BalsaConfig.parse(
                        MINIMAL + "balsa.journal { segment-size = 1 MiB, max-record-length = 512 KiB }", "n.conf"))
                .hasMessageContaining("max-record-length")
                .hasMessageContaining("262144");
    }
}
