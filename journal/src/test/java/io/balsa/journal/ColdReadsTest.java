package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spi.EntryBatch;
import io.balsa.spi.JournalEvents;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

class ColdReadsTest implements JournalEvents {
    private static final int ENTRIES = 5;

    private final Directories.Payloads payloads = new Directories.Payloads();
    private final List<byte[]> memories = new ArrayList<>();

    @Override
    public void onDurable(long position) {}

    @Override
    public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
        payloads.onRead(token, firstIndex, lastIndex, frames, offset, length);
        memories.add(frames.byteArray());
    }

    /** A leader asks for the next entries of a member only after the last ones were delivered. */
    @Test
    void readsThatFollowEachOtherShareTheirMemory() {
        JournalConfig config = JournalConfig.of(Path.of("unused"));
        try (RecordJournal journal =
                new RecordJournal(new MemoryStore(2048), Directories.IDENTITY, config, new ManualThreads())) {
            for (int index = 1; index <= ENTRIES; index++) {
                EntryBatch.from(index).commands(1, "c" + index).appendTo(journal);
                journal.read(1, index, index, 4096);
                journal.poll(this);
            }
        }

        assertThat(payloads.all).containsExactly("c1", "c2", "c3", "c4", "c5");
        assertThat(memories).allMatch(memory -> memory == memories.getFirst());
    }
}
