package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.spi.EntryBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The scrub of real segment files finds damage, and only damage. */
class ScrubberTest {
    private static final int ENTRIES = 40;
    private static final String PAYLOAD = "x".repeat(20_000);

    private final ManualThreads threads = new ManualThreads();
    private final Directories.Payloads events = new Directories.Payloads();
    private final Logger logger = Logger.getLogger("io.balsa.journal");
    private final List<String> found = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            String text = new SimpleFormatter().formatMessage(line);
            if (text.contains("scrubbing has found")) {
                found.add(text);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @TempDir
    private Path directory;

    private long lastIndex;

    static List<JournalConfig> configs() {
        return Directories.configs().subList(0, 4);
    }

    @BeforeEach
    void listen() {
        logger.addHandler(handler);
    }

    @AfterEach
    void stopListening() {
        logger.removeHandler(handler);
    }

    private RecordJournal open(ChronicleRecordStore store, JournalConfig config) {
        return new RecordJournal(store, Directories.IDENTITY, config, threads);
    }

    private void append(RecordJournal journal) {
        for (int i = 0; i < ENTRIES; i++) {
            EntryBatch.from(++lastIndex).commands(1, PAYLOAD).appendTo(journal);
        }
        sync(journal);
    }

    private void sync(RecordJournal journal) {
        journal.flush();
        threads.syncIfAsked();
        journal.poll(events);
    }

    @ParameterizedTest
    @MethodSource("configs")
    void filesThatArePurgedAndReusedUnderItRaiseNoAlarm(JournalConfig template) {
        JournalConfig config = template.in(directory);
        for (int start = 0; start < 2; start++) {
            try (RecordJournal journal = open(ChronicleRecordStore.open(config), config)) {
                append(journal);
                journal.scrub(bytes -> {});
                assertThat(journal.scrubbedBytes()).isGreaterThan((long) ENTRIES * PAYLOAD.length());

                // The pass has opened the oldest file, and has not read it yet.
                boolean[] isPurged = {false};
                journal.scrub(bytes -> {
                    for (int round = 0; round < 2 && !isPurged[0]; round++) {
                        journal.purgeBefore(lastIndex);
                        sync(journal);
                        append(journal);
                    }
                    isPurged[0] = true;
                });
                journal.truncateFrom(lastIndex--);
                sync(journal);
                journal.scrub(bytes -> {});
                assertThat(journal.scrubPasses()).isEqualTo(3);
            }
        }
        assertThat(found).isEmpty();
    }

    @Test
    void aChangedACutAndAMissingSegmentAreFoundAlsoInTheOneBeingWritten() throws IOException {
        JournalConfig config = Directories.config(directory).toBuilder()
                .writeMode(WriteMode.CHANNEL)
                .build();
        ChronicleRecordStore store = ChronicleRecordStore.open(config);
        try (RecordJournal journal = open(store, config)) {
            append(journal);
            journal.scrub(bytes -> {});
            assertThat(found).isEmpty();
            List<String> files = List.of(store.nameOf(1), store.nameOf(2), store.nameOf(3), store.nameOf(4));

            change(files.get(0), 100_000);
            try (RandomAccessFile file = new RandomAccessFile(files.get(1), "rw")) {
                file.setLength(100_000);
            }
            Files.delete(Path.of(files.get(2)));
            change(files.get(3), 1_000);
            journal.scrub(bytes -> {});

            Awaitility.await().until(() -> found.size() >= files.size());
            assertThat(files).allMatch(file -> found.stream().anyMatch(line -> line.contains(file)));
        }
    }

    private static void change(String name, long offset) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(name, "rw")) {
            file.seek(offset);
            int before = file.read();
            file.seek(offset);
            file.write(before ^ 1);
        }
    }
}
