package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every {@link SnapshotStore} does. A subclass says how one is opened, and opened again on what the last one left. */
public abstract class SnapshotStoreContract {
    private static final int CHUNK = 10_000;

    private SnapshotStore store;
    private SnapshotStore other;

    /** Opens a store, each time on the same storage. */
    protected abstract SnapshotStore open();

    /** Opens the store of another node. */
    protected abstract SnapshotStore openOther();

    @BeforeEach
    void openFirst() {
        store = open();
        other = openOther();
    }

    /** A head whose fields all follow from the index. */
    public static SnapshotHead head(long index) {
        return new SnapshotHead(index, index / 10 + 1, index * 3, index - 1, new byte[] {1, 2, (byte) index}, ~index);
    }

    /** A state that is like no other. */
    public static byte[] state(long index, int length) {
        byte[] state = new byte[length];
        new Random(index).nextBytes(state);
        return state;
    }

    private static void write(SnapshotStore into, long index, int length) throws IOException {
        try (SnapshotStore.Writing writing = into.write(head(index))) {
            writing.state().write(state(index, length));
            writing.finish();
        }
    }

    private byte[] read(long index) throws IOException {
        try (InputStream state = store.read(head(index))) {
            return state.readAllBytes();
        }
    }

    private static List<Long> indices(SnapshotStore of) {
        return of.list().stream().map(SnapshotHead::index).toList();
    }

    @Test
    void timersLieBehindTheState() throws IOException {
        byte[] timers = state(3, 200_000);
        try (SnapshotStore.Writing writing = store.write(head(10))) {
            writing.state().write(state(10, CHUNK));
            writing.keepTimers(timers);
            writing.finish();
        }
        store.close();
        store = open();
        assertThat(read(10)).isEqualTo(state(10, CHUNK));
        try (SnapshotStore.Content content = store.open(head(10))) {
            assertThat(content.state().read()).isEqualTo(state(10, 1)[0] & 0xff);
            assertThat(content.timers()).isEqualTo(timers);
        }
    }

    @Test
    void anOpenSnapshotIsReadAgainAfterItWasReplaced() throws IOException {
        try (SnapshotStore.Writing writing = store.write(head(10))) {
            writing.state().write(state(10, 200_000));
            writing.keepSessions(state(2, CHUNK));
            writing.keepTimers(state(3, CHUNK));
            writing.finish();
        }
        try (SnapshotStore.Content content = store.open(head(10))) {
            content.state().skipNBytes(100_000);
            write(store, 20, 10);
            write(store, 30, 10);
            assertThat(indices(store)).containsExactly(30L, 20L);
            // From the middle, and then from the end.
            for (int pass = 0; pass < 2; pass++) {
                assertThat(content.rewind()).isTrue();
                assertThat(content.state().readAllBytes()).isEqualTo(state(10, 200_000));
                assertThat(content.sessions()).isEqualTo(state(2, CHUNK));
                assertThat(content.timers()).isEqualTo(state(3, CHUNK));
            }
        }
    }

    @Test
    void anEmptyStoreListsNothing() {
        assertThat(store.list()).isEmpty();
        assertThatThrownBy(() -> store.read(head(1))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> store.send(head(1))).isInstanceOf(IOException.class);
    }

    @Test
    void aSnapshotComesBackWithItsHeadInThisLifeAndTheNext() throws IOException {
        write(store, 20, 200_000);
        assertThat(read(20)).isEqualTo(state(20, 200_000));
        store = open();
        assertThat(store.list()).usingRecursiveFieldByFieldElementComparator().containsExactly(head(20));
        assertThat(read(20)).isEqualTo(state(20, 200_000));
    }

    @Test
    void anEmptyStateIsAState() throws IOException {
        write(store, 20, 0);
        assertThat(read(20)).isEmpty();
    }

    @Test
    void whatIsNotFinishedIsNoSnapshot() throws IOException {
        try (SnapshotStore.Writing writing = store.write(head(20))) {
            writing.state().write(state(20, 100_000));
            assertThat(store.list()).isEmpty();
        }
        assertThat(store.list()).isEmpty();
        assertThat(open().list()).isEmpty();
    }

    @Test
    void theNextWriteGivesUpTheOneBefore() throws IOException {
        SnapshotStore.Writing first = store.write(head(20));
        write(store, 30, 10);
        assertThatThrownBy(first::finish).isInstanceOf(IOException.class);
        first.close();
        assertThat(indices(store)).containsExactly(30L);
    }

    @Test
    void theTwoNewestAreKept() throws IOException {
        for (long index : new long[] {10, 40, 20, 30}) {
            write(store, index, 10);
        }
        assertThat(indices(store)).containsExactly(40L, 30L);
        assertThat(indices(open())).containsExactly(40L, 30L);
        assertThatThrownBy(() -> store.read(head(20))).isInstanceOf(IOException.class);
    }

    @Test
    void aRejectedOneFallsBackToTheOneBefore() throws IOException {
        write(store, 10, 10);
        write(store, 20, 10);
        store.reject(head(20));
        assertThat(indices(store)).containsExactly(10L);
        assertThat(indices(open())).containsExactly(10L);
        assertThat(read(10)).isEqualTo(state(10, 10));
    }

    @Test
    void whatIsSentStaysUntilThatEnds() throws IOException {
        write(other, 10, 100_000);
        try (SnapshotStore.Sending sending = other.send(head(10))) {
            for (long index = 20; index < 60; index += 10) {
                write(other, index, 10);
            }
            assertThat(indices(other)).containsExactly(50L, 40L);
            transfer(sending, sending.length());
        }
        assertThat(read(10)).isEqualTo(state(10, 100_000));
        assertThatThrownBy(() -> other.send(head(10))).isInstanceOf(IOException.class);
    }

    /** Sends up to a position, from wherever the receiver stands. */
    private void transfer(SnapshotStore.Sending sending, long until) throws IOException {
        byte[] chunk = new byte[CHUNK];
        try (SnapshotStore.Receiving receiving = store.receive(head(10), sending.length())) {
            while (receiving.position() < until) {
                int count = sending.read(receiving.position(), chunk, 0, CHUNK);
                assertThat(count).isPositive();
                receiving.write(chunk, 0, count);
            }
            if (until == sending.length()) {
                assertThat(sending.read(until, chunk, 0, CHUNK)).isZero();
                receiving.finish();
            }
        }
    }

    @Test
    void receivingGoesOnInThisLifeAndTheNext() throws IOException {
        write(other, 10, 500_000);
        try (SnapshotStore.Sending sending = other.send(head(10))) {
            transfer(sending, 200_000);
            try (SnapshotStore.Receiving receiving = store.receive(head(10), sending.length())) {
                assertThat(receiving.position()).isGreaterThanOrEqualTo(200_000);
            }
            store = open();
            try (SnapshotStore.Receiving receiving = store.receive(head(10), sending.length())) {
                assertThat(receiving.position()).isGreaterThan(100_000);
            }
            assertThat(store.list()).isEmpty();
            transfer(sending, sending.length());
        }
        assertThat(store.list()).usingRecursiveFieldByFieldElementComparator().containsExactly(head(10));
        assertThat(read(10)).isEqualTo(state(10, 500_000));
    }

    @Test
    void anotherSnapshotIsReceivedFromItsBeginning() throws IOException {
        write(other, 10, 500_000);
        SnapshotHead ten = head(10);
        SnapshotHead again = new SnapshotHead(
                10, ten.term(), ten.clusterTimeMs(), ten.configurationIndex(), ten.configuration(), ten.id() + 1);
        try (SnapshotStore.Sending sending = other.send(ten)) {
            transfer(sending, 200_000);
            try (SnapshotStore.Receiving receiving = store.receive(again, sending.length())) {
                assertThat(receiving.position()).isZero();
            }
            try (SnapshotStore.Receiving receiving = store.receive(ten, sending.length())) {
                assertThat(receiving.position()).isZero();
            }
            transfer(sending, 200_000);
            try (SnapshotStore.Receiving receiving = store.receive(ten, sending.length() + 1)) {
                assertThat(receiving.position()).isZero();
            }
        }
    }

    @Test
    void oneThatWasChangedOnItsWayIsRefusedAndMayComeAgain() throws IOException {
        write(other, 10, 300_000);
        try (SnapshotStore.Sending sending = other.send(head(10))) {
            byte[] bytes = new byte[(int) sending.length()];
            assertThat(sending.read(0, bytes, 0, bytes.length)).isEqualTo(bytes.length);
            bytes[bytes.length / 2]++;
            try (SnapshotStore.Receiving receiving = store.receive(head(10), bytes.length)) {
                receiving.write(bytes, 0, bytes.length);
                assertThatThrownBy(receiving::finish).isInstanceOf(IOException.class);
            }
            assertThat(store.list()).isEmpty();
            transfer(sending, sending.length());
        }
        assertThat(read(10)).isEqualTo(state(10, 300_000));
    }

    @Test
    void moreThanWasAnnouncedIsRefused() throws IOException {
        try (SnapshotStore.Receiving receiving = store.receive(head(10), 100)) {
            receiving.write(new byte[99], 0, 99);
            assertThatThrownBy(() -> receiving.write(new byte[2], 0, 2)).isInstanceOf(IOException.class);
            assertThat(receiving.position()).isEqualTo(99);
        }
    }
}
