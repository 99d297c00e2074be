package io.balsa.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.config.BalsaConfig;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.statemachine.FeedEvents;
import io.balsa.internal.wire.NewEvent;
import io.balsa.internal.wire.StoredEvent;
import io.balsa.spi.EventStore.Span;
import io.balsa.testing.MemoryEventStore;
import java.io.Flushable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventLogTest {
    private static final BalsaConfig CONFIG = BalsaConfig.parse("""
        balsa.cluster { name = events, members = [ { id = 1, address = "memory:1" } ] }
        balsa.node.id = 1
        """, "test");

    private final MemoryEventStore store = new MemoryEventStore();
    private final EventLog log = new EventLog(new EventMemory(CONFIG.limits()), store, new BackgroundTasks(_ -> {}));

    @Test
    void aSnapshotStoresTheEventsThatItCovers() throws IOException {
        beginSnapshotAfterAnEvent().flush();

        store.losePower();
        assertThat(store.list()).hasSize(1);
    }

    /** The next start would begin at that snapshot, and never compute them again. */
    @Test
    void aSnapshotFailsIfTheLoopHasEndedWithoutStoringItsEvents() {
        Flushable events = beginSnapshotAfterAnEvent();

        log.close();

        assertThatIOException().isThrownBy(events::flush);
        assertThat(store.list()).isEmpty();
    }

    /** A snapshot in the form of 0.9.0 cannot say so, and the cursor's reader would find a gap after a restart. */
    @Test
    void aFileSaysThatThereWasNoEventOnlyIfACursorHoldsTheLog() throws IOException {
        log.onRestored(new FeedEvents(), 0);
        assertThat(log.onSnapshot(6, false, false)).isNull();
        assertThat(log.onSnapshot(6, true, true)).isNull();

        Objects.requireNonNull(log.onSnapshot(7, false, true)).flush();

        assertThat(store.list()).singleElement().matches(file -> file.lastIndex() == 7 && file.length() == 0);
    }

    /** A host sets a group aside while it waits, also within a command. */
    @Test
    void anotherGroupMayEndTheTailOfOneThatWaitsForTheDisk() throws IOException {
        EventMemory memory = new EventMemory(
                CONFIG.limits().toBuilder().maxFeedEventBytes(16 * 1024).build());
        EventLog waiting = new EventLog(memory, store, new BackgroundTasks(_ -> {}));
        store.onWrite = waiting::endTail;

        for (int index = 1; index <= 100; index++) {
            for (int number = 1; number <= 5; number++) {
                waiting.add(event(index, number, 63));
            }
        }
        store.onWrite = () -> {};
        Objects.requireNonNull(waiting.onSnapshot(100, true, true)).flush();

        assertThat(store.list().stream().mapToInt(Span::length).sum()).isEqualTo(500 * 100);
        assertThat(waiting.missingFrom(1)).isNull();
    }

    /** From a few events in the tail to many files, among events that stay, also of the same index. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noFileKeepsAnEventThatWasRolledBack(boolean isOnHost) throws IOException {
        EventMemory memory = new EventMemory(
                CONFIG.limits().toBuilder().maxFeedEventBytes(16 * 1024).build());
        EventLog events = new EventLog(memory, store, new BackgroundTasks(_ -> {}));
        store.onWrite = isOnHost ? events::endTail : () -> {};
        SplittableRandom random = new SplittableRandom(1);
        List<String> kept = new ArrayList<>();
        for (int input = 0, index = 1, number = 0; input < 600; input++) {
            if (random.nextBoolean()) {
                index++;
                number = 0;
            }
            boolean fails = input > 0 && random.nextBoolean();
            int count = 1 + random.nextInt(random.nextInt(10) == 0 ? 400 : 12);
            events.mark();
            for (int i = 1; i <= count; i++) {
                events.add(event(index, number + i, fails ? 62 : 63));
                if (!fails) {
                    kept.add(index + "/" + (number + i) + " of 100");
                }
            }
            if (fails) {
                events.rollBack(index, number);
            } else {
                number += count;
            }
            assertThat(memory.hasRoom(0)).isTrue();
        }
        store.onWrite = () -> {};
        Objects.requireNonNull(events.onSnapshot(1000, true, true)).flush();
        store.losePower();

        assertThat(storedEvents()).isEqualTo(kept);
        assertThat(events.addedBytes()).isEqualTo(100L * kept.size());
        assertThat(events.missingFrom(2)).isNull();
    }

    private List<String> storedEvents() throws IOException {
        List<String> stored = new ArrayList<>();
        for (Span span : store.list().stream().sorted().toList()) {
            EventBlock block = Objects.requireNonNull(EventBlock.of(store.read(span), span.from(), span.to()));
            for (int at = 0; at < block.length(); at = block.after(at)) {
                stored.add(block.indexAt(at) + "/" + StoredEvent.number(block.bytes(), at) + " of "
                        + (block.after(at) - at));
            }
        }
        return stored;
    }

    private static NewEvent event(long index, int number, int length) {
        return new NewEvent().at(index, number, 0).published(new byte[] {'t'}, new UnsafeBuffer(new byte[length]));
    }

    private Flushable beginSnapshotAfterAnEvent() {
        log.add(new NewEvent().at(7, 0, 0).published(new byte[] {'t'}, new UnsafeBuffer(new byte[8])));
        return Objects.requireNonNull(log.onSnapshot(7, true, false));
    }
}
