package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.wire.DocumentContext;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FeedQueueTest {
    private record Sample(
            long index,
            long term,
            long clusterTimeMs,
            long session,
            long sequence,
            DirectBuffer buffer,
            int offset,
            int length)
            implements Command {
        Sample(long index) {
            this(index, 1, 1, 0, 0, new UnsafeBuffer(new byte[1]), 0, 1);
        }
    }

    private static FeedQueue open(Path directory) {
        return FeedQueue.open(directory, "FAST_DAILY", 1024);
    }

    @Test
    void writesNothingToAFullDisk(@TempDir Path directory) {
        try (FeedQueue queue = FeedQueue.open(directory, "FAST_DAILY", 1024, () -> 4096)) {
            assertThatThrownBy(() -> queue.append(new Sample(1), false)).hasMessageContaining("is full");
        }
        try (FeedQueue queue = open(directory)) {
            assertThat(queue.last()).isNull();
        }
    }

    /** In a container every start has the same process id, so Chronicle takes the killed holder of its write lock for alive. */
    @Test
    void continuesAfterAWriterWithThisProcessIdWasKilledDuringAWrite(@TempDir Path running, @TempDir Path killed)
            throws IOException {
        try (FeedQueue queue = open(running)) {
            queue.append(new Sample(1), false);
        }
        try (ChronicleQueue queue = ChronicleQueue.single(running.toString());
                ExcerptAppender appender = queue.createAppender();
                DocumentContext unfinished = appender.writingDocument();
                Stream<Path> files = Files.list(running)) {
            unfinished.wire().write("index").int64(2).write("command").text("!".repeat(5000));
            for (Path file : files.toList()) {
                Files.copy(file, killed.resolve(file.getFileName()));
            }
        }

        for (long index = 2; index <= 3; index++) {
            try (FeedQueue queue = open(killed)) {
                assertThat(queue.last()).isEqualTo(FeedQueue.Mark.of(new Sample(index - 1)));
                queue.append(new Sample(index), false);
            }
        }

        List<Long> indexes = new ArrayList<>();
        try (ChronicleQueue queue = ChronicleQueue.single(killed.toString());
                ExcerptTailer tailer = queue.createTailer()) {
            boolean hasMore = true;
            while (hasMore) {
                hasMore = tailer.readDocument(
                        wire -> indexes.add(wire.read("index").int64()));
            }
        }
        assertThat(indexes).containsExactly(1L, 2L, 3L);
    }
}
