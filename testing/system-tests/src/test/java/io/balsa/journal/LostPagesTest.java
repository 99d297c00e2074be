package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.harness.Program;
import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A page under the mapping is gone. A cut file raises the same SIGBUS as a bad sector or a full disk. The write that meets it fails with a
 * message, and the JVM goes on. In a process of its own, which would end otherwise.
 */
@Tag("thorough")
class LostPagesTest {
    private static final int PAGE = 4096;
    private static final int SEGMENT = 1 << 20;
    private static final String LONG = "z".repeat(5 * PAGE);

    @TempDir
    private Path directory;

    private enum Loss {
        WHOLE_FILE,
        MIDDLE_OF_RECORD,
        FILE_THAT_IS_LEFT,
        METADATA
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux shows how far a file is allocated")
    void theWriteFailsAndTheJvmGoesOn() {
        Program.java(LostPagesTest.class, directory).run(0);
    }

    public static void main(String[] arguments) throws IOException {
        for (Durability durability : Durability.values()) {
            for (Loss loss : Loss.values()) {
                Path data = Path.of(arguments[0], durability + "-" + loss);
                JournalConfig config =
                        JournalConfig.of(data).withDurability(durability).withSizes(SEGMENT, SEGMENT / 4, 4 * SEGMENT);
                RecordStore store = ChronicleRecordStore.open(config);
                try (Journal journal = new RecordJournal(store, Directories.IDENTITY, config, new OwnThreads(1))) {
                    awaitAllocation(store);
                    lose(loss, journal, data);
                }
            }
        }
    }

    /** The helper's zeros would make a file longer again. */
    private static void awaitAllocation(RecordStore store) throws IOException {
        try (SegmentBytes bytes = store.read(1)) {
            Awaitility.await()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> bytes.afterHole(SEGMENT - 1) == SEGMENT - 1);
        }
    }

    private static void lose(Loss loss, Journal journal, Path data) throws IOException {
        Path segment = Directories.cycles(data).getFirst();
        int before = loss == Loss.FILE_THAT_IS_LEFT ? 45 : 1;
        for (int index = 1; index <= before; index++) {
            EntryBatch.from(index).commands(1, LONG).appendTo(journal);
        }
        Path file = loss == Loss.METADATA ? segment.resolveSibling("metadata.cq4t") : segment;
        try (RandomAccessFile cut = new RandomAccessFile(file.toFile(), "rw")) {
            cut.setLength(loss == Loss.MIDDLE_OF_RECORD ? 8 * PAGE : 0);
        }

        String payload = loss == Loss.FILE_THAT_IS_LEFT ? LONG.repeat(10) : LONG;
        assertThatThrownBy(
                        () -> EntryBatch.from(before + 1).commands(1, payload).appendTo(journal))
                .as("%s", data)
                .isInstanceOf(JournalException.class)
                .hasMessageContainingAll(segment.toString(), "cannot provide a page", "check the disk");
        assertThatThrownBy(() -> journal.poll(new Directories.Payloads())).isInstanceOf(JournalException.class);
    }
}
