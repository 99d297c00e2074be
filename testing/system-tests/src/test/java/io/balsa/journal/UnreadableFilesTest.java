package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.harness.Program;
import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the disk cannot give ends in an exception that says where, and not in the end of the process. A directory under the name
 * of a file is as good as a bad sector: it opens, it has a size, and each read fails.
 */
class UnreadableFilesTest {
    private static final int ENTRIES = 1000;

    @TempDir
    private Path directory;

    private Journal open() {
        return ChronicleJournal.open(Directories.IDENTITY, Directories.config(directory));
    }

    private void write() {
        try (Journal journal = open()) {
            for (int index = 1; index <= ENTRIES; index++) {
                EntryBatch.from(index).commands(1, "x".repeat(500)).appendTo(journal);
            }
        }
    }

    private Path makeUnreadable(Path file) throws IOException {
        Files.delete(file);
        Files.createDirectory(file);
        for (int i = 0; i < 100; i++) {
            // Directories in memory are as long as what they hold.
            Files.createFile(file.resolve("entry-" + i));
        }
        return file;
    }

    @Test
    void aFileThatCannotBeReadIsRefusedWithItsNameAndOffset() throws IOException {
        write();
        Path file = makeUnreadable(Directories.cycles(directory).getFirst());
        assertThatThrownBy(this::open)
                .isInstanceOf(JournalException.class)
                .hasMessageContaining(file + " cannot be read at offset 400 (")
                .hasMessageContaining("check its disk");

        StringBuilder dump = new StringBuilder();
        assertThat(JournalDump.print(directory, false, dump)).isFalse();
        assertThat(dump)
                .contains(file + " cannot be read at offset 400 (")
                .contains(Directories.cycles(directory).getLast() + "\n  offset 404 ")
                .contains("DAMAGED");
    }

    @Test
    void aNoteThatCannotBeReadIsRefusedWithItsName() throws IOException {
        write();
        makeUnreadable(directory.resolve("identity"));
        assertThatThrownBy(this::open)
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("identity")
                .hasMessageContaining("check its disk");
    }

    @Test
    void aMarkThatCannotBeReadIsRefusedWithItsName() throws IOException {
        write();
        Path mark = makeUnreadable(directory.resolve("mark"));
        assertThatThrownBy(this::open).isInstanceOf(JournalException.class).hasMessageContaining(mark.toString());
    }

    @Tag("thorough")
    @Test
    void aFileThatIsCutWhileItIsReadIsNoEndOfTheProcess() {
        Program.java(CutWhileReading.class, directory).run(0);
        assertThat(directory.resolve("recovery")).content().contains("was truncated by another program");
        assertThat(directory.resolve("cold-read")).content().contains("entries from index 100 could not be read");
    }

    /** Cuts files under a recovery and under cold reads, in a process of its own: a signal would end it. */
    static final class CutWhileReading {
        private CutWhileReading() {}

        public static void main(String[] args) throws IOException {
            UnreadableFilesTest own = new UnreadableFilesTest();
            own.directory = Path.of(args[0], "one");
            own.write();
            Files.writeString(Path.of(args[0], "recovery"), own.cutUnderRecovery());
            own.directory = Path.of(args[0], "two");
            own.write();
            Files.writeString(Path.of(args[0], "cold-read"), own.cutUnderColdRead());
        }
    }

    private String cutUnderRecovery() throws IOException {
        Path file = Directories.cycles(directory).getFirst();
        try (ChronicleRecordStore store = ChronicleRecordStore.open(Directories.config(directory));
                SegmentBytes bytes = store.read(1)) {
            RecordView record = new RecordView();
            int offset = bytes.recordAt(0);
            cut(file);
            boolean isWhole = record.wrapFirst(bytes);
            while (isWhole) {
                offset = bytes.recordAt(record.end());
                isWhole = offset != SegmentBytes.NONE && record.wrap(bytes, offset);
            }
            return "nothing was missed";
        } catch (JournalException told) {
            return String.valueOf(told.getMessage());
        }
    }

    private String cutUnderColdRead() throws IOException {
        try (Journal journal = open()) {
            cut(Directories.cycles(directory).getFirst());
            Directories.Payloads payloads = new Directories.Payloads();
            journal.read(1, 100, 100, 1024);
            while (payloads.all.isEmpty()) {
                journal.poll(payloads);
            }
            return "nothing was missed";
        } catch (JournalException told) {
            return String.valueOf(told.getMessage());
        }
    }

    private static void cut(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(4096);
        }
    }
}
