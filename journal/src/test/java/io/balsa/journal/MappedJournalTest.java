package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.config.BalsaConfig;
import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.journal.chronicle.Excerpts;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Chronicle Queue's appender writes the journal through a mapping, and mappings are reused and released. */
class MappedJournalTest {
    private static final Path MAPS = Path.of("/proc/self/maps");
    private static final String BIG = "z".repeat(50_000);

    @TempDir
    private Path directory;

    private final ManualThreads threads = new ManualThreads();
    private final Directories.Payloads events = new Directories.Payloads();
    private long last;

    @BeforeEach
    void needsLinux() {
        assumeTrue(Files.exists(MAPS), "only Linux shows what a process has mapped, in " + MAPS);
    }

    /** Only an appender keeps the position of the last excerpt in the header of a file. */
    @ParameterizedTest
    @EnumSource
    void byDefaultTheAppenderWritesThroughAMapping(Durability durability) throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), """
            balsa.node.id = 1
            balsa.cluster { name = files, members = [ { id = 1, address = "127.0.0.1:9001" } ] }
            balsa.journal.durability = %s
            """.formatted(durability.label()));
        BalsaConfig config = BalsaConfig.load(file);
        Path data = config.section(JournalConfig.class).directory();
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, config)) {
            write(journal, 5);
            Path cycle = Directories.cycles(data).getFirst().toRealPath();

            // One mapping: the appender uses the one that was made ahead, and into which the records go.
            assertThat(mappings().stream().filter(line -> line.endsWith(cycle.toString())))
                    .singleElement()
                    .asString()
                    .contains(" rw-s ");
        }
        assertThat(mappings()).isEmpty();
        assertThat(lastPositionNotedIn(data)).isGreaterThan(4L * BIG.length());
    }

    /** So that the other test is known to see what it looks for. */
    @Test
    void withChannelNoFileIsMappedAndNoAppenderWrites() throws IOException {
        JournalConfig config =
                JournalConfig.builder(directory).writeMode(WriteMode.CHANNEL).build();
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, config)) {
            write(journal, 5);
            Awaitility.await().until(() -> mappings().isEmpty());
        }
        assertThat(lastPositionNotedIn(directory)).isZero();
    }

    private static long lastPositionNotedIn(Path data) {
        return Excerpts.writePosition(Directories.cycles(data).getFirst());
    }

    @Test
    void aPurgedFileIsWrittenAgainThroughTheSameMapping() throws IOException {
        JournalConfig config = Directories.config(directory).withDurability(Durability.PAGE_CACHE);
        // By address and inode. A file that was deleted may pass both on, but it is not seen in the pool.
        Set<String> pooled = new HashSet<>();
        try (Journal journal = open(config)) {
            Awaitility.await()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        write(journal, 10);
                        purge(journal);
                        boolean isReused = false;
                        for (String line : mappings()) {
                            String mapping = line.substring(0, line.indexOf('/'));
                            if (line.endsWith(".used")) {
                                pooled.add(mapping);
                            } else {
                                isReused |= pooled.contains(mapping);
                            }
                        }
                        return isReused;
                    });
            write(journal, 20);
        }
        assertThat(mappings()).isEmpty();
        assertThat(Directories.inspect(directory).recovered().lastIndex()).isEqualTo(last);
    }

    /** A deleted file keeps its disk space for as long as it is mapped. */
    @Test
    void mappingsAreFewAndEndWithTheirFiles() throws IOException {
        int pooled = 2;
        JournalConfig config = Directories.config(directory).withDurability(Durability.PAGE_CACHE).toBuilder()
                .poolSize(pooled * JournalConfig.MIN_SEGMENT_SIZE)
                .build();
        try (Journal journal = open(config)) {
            write(journal, 100);
            Awaitility.await().until(() -> mappings().size() <= 2 * pooled + 1 + Directories.MADE_AHEAD);

            purge(journal);
            Awaitility.await().until(() -> mappings().stream().noneMatch(line -> line.endsWith("(deleted)")));
        }
    }

    private Journal open(JournalConfig config) {
        return new RecordJournal(ChronicleRecordStore.open(config), Directories.IDENTITY, config, threads);
    }

    private void write(Journal journal, int entries) {
        for (int entry = 0; entry < entries; entry++) {
            EntryBatch.from(++last).commands(1, BIG).appendTo(journal);
        }
    }

    private void purge(Journal journal) {
        journal.purgeBefore(last);
        journal.poll(events);
    }

    /** Of segments and pooled files. */
    private List<String> mappings() throws IOException {
        String folder = directory.toRealPath().toString();
        return Files.readAllLines(MAPS).stream()
                .filter(line -> line.contains(folder) && line.matches(".*\\.(cq4|used)\\b.*"))
                .toList();
    }
}
