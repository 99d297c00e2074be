package io.balsa.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spi.EntryBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Recovered;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Journals that earlier releases wrote open whole, and go on. They are never made anew: they stand for those of users. */
class ReleasedJournalTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void unpack() throws IOException {
        unpack("/released-journals.zip");
    }

    private void unpack(String resource) throws IOException {
        try (InputStream packed = getClass().getResourceAsStream(resource);
                ZipInputStream zip = new ZipInputStream(packed)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.copy(zip, file);
                }
            }
        }
    }

    /** Of a node in a cluster of three, which led, was stopped, came back and followed. */
    @Test
    void aNodesLogIsWhole() {
        NodeIdentity identity = new NodeIdentity("released", 0, 1);
        Log log = openAndAppend(identity, directory.resolve("node"));
        assertThat(log.recovered.configurations()).hasSize(1);
        assertThat(log.commands)
                .containsExactlyElementsOf(IntStream.rangeClosed(1, 750)
                        .mapToObj(number -> "command " + number + " " + "balsa ".repeat(number % 200))
                        .toList());
    }

    /** Three lives that differ in durability and write mode, with truncations, votes, and a beginning that was purged. */
    @Test
    void everyKindOfRecordIsUnderstood() {
        NodeIdentity identity = new NodeIdentity("released", 0, 2);
        Log log = openAndAppend(identity, directory.resolve("every-record"));
        Recovered recovered = log.recovered;
        assertThat(recovered.term()).isEqualTo(7);
        assertThat(recovered.votedFor()).isEqualTo(3);
        assertThat(recovered.lastIndex()).isEqualTo(1210);
        List<String> expected = new ArrayList<>();
        for (long index = recovered.firstIndex(); index <= 1210; index++) {
            int term = index < 881 ? 1 : index < 990 ? 3 : index < 1201 ? 4 : 7;
            boolean opens = index == 1 || index == 881 || index == 990 || index == 1201;
            if (!opens) {
                expected.add(index + "@" + term + " " + "balsa ".repeat((int) (index % 150)));
            }
        }
        assertThat(recovered.firstIndex()).isBetween(2L, 500L);
        assertThat(log.commands).containsExactlyElementsOf(expected);
    }

    /** Those releases did not store the term before an ENTRIES record, without which a rebuild cannot pass from one term to the next. */
    @Test
    void theTermsOfADamagedLogAreLinked() throws IOException {
        NodeIdentity identity = new NodeIdentity("released", 0, 2);
        JournalConfig config = Directories.config(directory.resolve("every-record"));
        ChronicleJournal.open(identity, config, true).close();
        for (Path file : Directories.cycles(config.directory())) {
            Files.writeString(file, Files.readString(file, ISO_8859_1).replace("940@3 b", "940@3 c"), ISO_8859_1);
        }

        assertThatThrownBy(() -> ChronicleJournal.open(identity, config)).hasMessageContaining("no intact record");
        try (RecordJournal journal = ChronicleJournal.open(identity, config, true)) {
            JournalRepair repair = journal.repair();
            assertThat(journal.recovered().floor()).isEqualTo(new LogEnd(7, 1210));
            assertThat(repair.held(3, 939)).startsWith(new Range(939, 939, 3));
            assertThat(repair.has(941, 3)).isTrue();
            assertThat(repair.startOf(3)).isEqualTo(new TermStart(881, 1));
            assertThat(repair.startOf(4)).isEqualTo(new TermStart(990, 3));
            assertThat(repair.startOf(7)).isEqualTo(new TermStart(1201, 4));
        }
    }

    /** Of 714a34a6, the last release without salts: a server that led and was killed, with snapshots and a purged beginning. */
    @Test
    void aKilledServersDirectoryIsWhole() throws IOException {
        unpack("/released-server-node.zip");
        Path node = directory.resolve("node-1");
        Log log = openAndAppend(new NodeIdentity("released", 0, 1), node);
        assertThat(log.recovered.firstIndex()).isEqualTo(1380);
        assertThat(log.recovered.lastIndex()).isEqualTo(3211);
        assertThat(String.join(" ", log.commands)).contains("log:key:0", "log:key:1499");
        assertThat(JournalDump.print(node, true, new StringBuilder())).isTrue();
    }

    /** What it holds, read entry by entry; then appends, opens it once more, and expects the same and one more. */
    private static Log openAndAppend(NodeIdentity identity, Path journal) {
        Log before;
        try (Journal opened = ChronicleJournal.open(identity, Directories.config(journal))) {
            before = new Log(opened);
            EntryBatch.from(before.recovered.lastIndex() + 1)
                    .commands(Math.max(1, before.recovered.term()), "one more")
                    .appendTo(opened);
        }
        try (Journal opened = ChronicleJournal.open(identity, Directories.config(journal))) {
            Log after = new Log(opened);
            assertThat(after.commands)
                    .startsWith(before.commands.toArray(String[]::new))
                    .endsWith("one more");
            assertThat(after.commands).hasSize(before.commands.size() + 1);
        }
        assertThat(Directories.salt(journal, identity)).isNotEqualTo(Salt.NONE);
        return before;
    }

    private static final class Log implements JournalEvents {
        final Recovered recovered;
        final List<String> commands = new ArrayList<>();
        private final EntryFrame frame = new EntryFrame();
        private long next;

        Log(Journal journal) {
            recovered = journal.recovered();
            next = recovered.firstIndex();
            while (next <= recovered.lastIndex()) {
                long asked = next;
                journal.read(1, asked, recovered.lastIndex(), 1 << 20);
                while (next == asked) {
                    journal.poll(this);
                }
            }
        }

        @Override
        public void onDurable(long position) {}

        @Override
        public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
            for (int at = offset; at < offset + length; at += frame.frameLength()) {
                frame.wrap(frames, at);
                assertThat(frame.index()).isEqualTo(next);
                next = frame.lastIndex() + 1;
                if (frame.isCommand() || frame.isOnce()) {
                    commands.add(frames.getStringWithoutLengthUtf8(frame.offset(), frame.length()));
                }
            }
        }
    }
}
