package io.balsa.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.config.BalsaConfig;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.wire.NewEvent;
import io.balsa.testing.MemoryEventStore;
import java.io.Flushable;
import java.io.IOException;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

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

    private Flushable beginSnapshotAfterAnEvent() {
        log.add(new NewEvent().at(7, 0, 0).published(new byte[] {'t'}, new UnsafeBuffer(new byte[8])));
        return Objects.requireNonNull(log.onSnapshot(7, true));
    }
}
