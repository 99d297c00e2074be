package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A journal that tests write, read, and open again on what it left. */
abstract class ReopenedJournal {
    protected static final NodeIdentity IDENTITY = new NodeIdentity("contract", 0, 1);

    protected Journal journal;
    protected final Seen seen = new Seen();

    /** Opens a journal, each time on the same storage. */
    protected abstract Journal open();

    @BeforeEach
    void openFirst() {
        journal = open();
    }

    @AfterEach
    void closeLast() {
        journal.close();
    }

    protected final void reopen() {
        journal.close();
        journal = open();
    }

    protected final void awaitDurable(long position) {
        pollUntil(() -> !seen.durable.isEmpty() && seen.durable.getLast() >= position);
    }

    protected final void awaitRead(long token) {
        pollUntil(() -> seen.tokens.contains(token));
    }

    private void pollUntil(BooleanSupplier condition) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    journal.poll(seen);
                    return condition.getAsBoolean();
                });
    }

    /** Entries of that range, asked for as often as the journal needs. */
    protected final List<String> payloads(long fromIndex, long toIndex) {
        List<String> payloads = new ArrayList<>();
        while (payloads.size() <= toIndex - fromIndex) {
            payloads.addAll(read(fromIndex + payloads.size(), toIndex, Integer.MAX_VALUE));
        }
        return payloads;
    }

    protected final List<String> read(long fromIndex, long toIndex, int maxBytes) {
        List<String> payloads = readCovering(fromIndex, toIndex, maxBytes);
        assertThat(seen.firstIndex).isEqualTo(fromIndex);
        return payloads;
    }

    /** May begin before {@code fromIndex}, where that lies inside a batch. */
    protected final List<String> readCovering(long fromIndex, long toIndex, int maxBytes) {
        seen.token = 0;
        journal.read(fromIndex, fromIndex, toIndex, maxBytes);
        pollUntil(() -> seen.token == fromIndex);
        return List.copyOf(seen.payloads);
    }

    protected static final class Seen implements JournalEvents {
        final List<Long> durable = new ArrayList<>();
        final List<String> payloads = new ArrayList<>();
        final List<Long> tokens = new ArrayList<>();
        long token;
        long firstIndex;
        byte[] bytes = {};

        @Override
        public void onDurable(long position) {
            durable.add(position);
        }

        @Override
        public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
            tokens.add(token);
            this.token = token;
            this.firstIndex = firstIndex;
            bytes = new byte[length];
            frames.getBytes(offset, bytes);
            payloads.clear();
            EntryFrame frame = new EntryFrame();
            for (int at = offset; at < offset + length; at += frame.frameLength()) {
                assertThat(frame.wrap(frames, at).isValid(offset + length - at, new Checksum()))
                        .isTrue();
                assertThat(frame.index()).isEqualTo(firstIndex + payloads.size());
                payloads.addAll(EntryBatch.commandsOf(frame));
            }
            assertThat(lastIndex).isEqualTo(firstIndex + payloads.size() - 1);
        }
    }
}
