package io.balsa.typed;

import static io.balsa.typed.StateSnapshotsTest.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.balsa.api.Command;
import io.balsa.api.StateSnapshot;
import io.balsa.typed.Scripted.Format;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** States that are too large to encode on the event loop, or to decode whole for their verification. */
class LargeSnapshotsTest {
    /** Everything in pieces, only the outer values, and nothing. */
    private static final long[] LARGE_BYTES = {0, 100, Long.MAX_VALUE};

    record Bid(List<Long> prices) implements Comparable<Bid> {
        Bid(long price) {
            this(new ArrayList<>(List.of(price)));
        }

        @Override
        public int compareTo(Bid other) {
            return prices.getFirst().compareTo(other.prices.getFirst());
        }
    }

    record Sorted(SortedSet<Bid> bids) {}

    record Linked(SequencedSet<Bid> bids) {}

    record Queue(Deque<Long> waiting) {}

    record Memos(SequencedSet<StateSnapshotsTest.Memo> memos) {}

    record Indexed(List<Long> numbers, @JsonIgnore String index) {
        Indexed {
            Objects.requireNonNull(index);
        }
    }

    record Numbers(List<Long> all) {}

    @ParameterizedTest
    @EnumSource
    void anElementThatWasChangedInsideItsSortedSetIsRefused(Format format) throws IOException {
        Sorted state = new Sorted(new TreeSet<>(List.of(new Bid(1), new Bid(2), new Bid(3))));
        assertAccepted(format, state);

        for (long price : new long[] {2, 9}) {
            state.bids().first().prices().set(0, price);
            assertRefused(format, new Sorted(new TreeSet<>()), state);
        }
    }

    @ParameterizedTest
    @EnumSource
    void elementsThatHaveBecomeEqualInALinkedSetAreRefused(Format format) throws IOException {
        Linked state = new Linked(new LinkedHashSet<>(List.of(new Bid(3), new Bid(2), new Bid(1))));
        assertAccepted(format, state);

        state.bids().getFirst().prices().set(0, 1L);
        assertRefused(format, new Linked(new LinkedHashSet<>()), state);
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("JdkObsolete")
    void aNullThatTheRestoredCollectionRejectsIsRefused(Format format) {
        Queue state = new Queue(new LinkedList<>(Arrays.asList(1L, 2L, 3L, null)));

        assertRefused(format, new Queue(new LinkedList<>()), state);
    }

    @Test
    void elementsThatDifferOnlyInWhatJsonOmitsAreRefused() throws IOException {
        Memos state = new Memos(
                new LinkedHashSet<>(List.of(new StateSnapshotsTest.Memo(1, 1), new StateSnapshotsTest.Memo(1, 2))));

        assertAccepted(Format.BINARY, state);
        assertRefused(Format.JSON, new Memos(new LinkedHashSet<>()), state);
    }

    @Test
    void aConstructorThatNeedsWhatJsonOmitsIsRefused() throws IOException {
        Indexed state = new Indexed(List.of(1L, 2L), "index");

        assertAccepted(Format.BINARY, state);
        assertRefused(Format.JSON, state, state);
    }

    @ParameterizedTest
    @EnumSource
    void aLargeMutableStateIsReadOnlyInThePause(Format format) throws IOException {
        Scripted<Numbers> machine = onNode(format, 1_000);
        assertThat(machine.snapshot().pausing()).isNull();
        machine.state.all().addAll(Collections.nCopies(100_000, 1L));

        StateSnapshot snapshot = machine.snapshot();
        // Verification would fail if the loop had already hashed the state.
        machine.state.all().set(0, 7L);
        restoreFromPause(machine, snapshot, () -> {
            throw new AssertionError("resumed before the state was written");
        });

        assertThat(machine.state.all().getFirst()).isEqualTo(7);
    }

    @ParameterizedTest
    @EnumSource
    void aLargeStateIsCopiedInThePauseAndTheCopyWrittenAfterIt(Format format) throws IOException {
        AtomicInteger copies = new AtomicInteger();
        Scripted<Numbers> machine = onNode(format, 100_000).copying(live -> {
            copies.incrementAndGet();
            return new Numbers(new ArrayList<>(live.all()));
        });
        List<Long> live = machine.state.all();

        StateSnapshot snapshot = machine.snapshot();
        assertThat(copies).hasValue(0);
        restoreFromPause(machine, snapshot, live::clear);

        assertThat(live.size()).isZero();
        assertThat(machine.state.all().size()).isEqualTo(100_000);
    }

    @Test
    void aStateWithTheApplicationsOwnCodecPausesOnceItIsLarge() throws IOException {
        AtomicReference<byte[]> state = new AtomicReference<>(new byte[100]);
        var protocol = Protocol.of(byte[].class, byte[].class, byte[].class, RawCodec::new);
        var keeper = new StateKeeper<>(protocol.stateCodec(byte[].class), state::get, false);
        keeper.enablePauses();

        for (int length : new int[] {100, 3 << 20}) {
            state.set(new byte[length]);
            StateSnapshot snapshot = keeper.snapshot(() -> null);

            assertThat(snapshot.pausing() != null).isEqualTo(length > 100);
            assertThat(written(snapshot)).hasSize(length);
        }
    }

    private record RawCodec<T>(Class<T> type, Codec.Use use) implements Codec<T> {
        @Override
        public void write(T value, OutputStream out) throws IOException {
            out.write((byte[]) value);
        }

        @Override
        public T read(InputStream in) throws IOException {
            return type.cast(in.readAllBytes());
        }
    }

    @Test
    void aConvertedStatePausesToo() {
        Numbers large = new Numbers(new ArrayList<>(Collections.nCopies(1_000_000, 1L)));
        var type = StateType.of(Long.class).convertedTo(Numbers.class, _ -> large);
        var machine = new TypedStateMachine<>(Protocol.of(Long.class, Long.class, Long.class), type, large) {
            @Override
            protected Long apply(Long command, Command entry) {
                return command;
            }

            @Override
            protected Long query(Long query) {
                return query;
            }
        };
        machine.stateInspector().enablePauses();

        assertThat(machine.snapshot().pausing()).isNotNull();
    }

    private static Scripted<Numbers> onNode(Format format, int count) {
        var machine = new Scripted<>(format, Numbers.class, new Numbers(new ArrayList<>()));
        machine.stateInspector().enablePauses();
        machine.state.all().addAll(Collections.nCopies(count, 1L));
        return machine;
    }

    private static void restoreFromPause(Scripted<?> machine, StateSnapshot snapshot, Runnable resume)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Objects.requireNonNull(snapshot.pausing()).writeTo(bytes, resume);
        Objects.requireNonNull(snapshot.verifier()).verify(new ByteArrayInputStream(bytes.toByteArray()));
        machine.restore(new ByteArrayInputStream(bytes.toByteArray())).run();
    }

    private static void assertAccepted(Format format, Object state) throws IOException {
        for (long largeBytes : LARGE_BYTES) {
            assertThat(written(snapshot(format, state, state, largeBytes))).isNotEmpty();
        }
    }

    private static <S> void assertRefused(Format format, S initial, S state) {
        for (long largeBytes : LARGE_BYTES) {
            StateSnapshot snapshot = snapshot(format, initial, state, largeBytes);
            assertThatIOException().as("large from %d", largeBytes).isThrownBy(() -> written(snapshot));
        }
    }

    @SuppressWarnings("unchecked")
    private static <S> StateSnapshot snapshot(Format format, S initial, S state, long largeBytes) {
        AtomicReference<S> present = new AtomicReference<>(initial);
        var keeper = new StateKeeper<>(format.protocol().stateCodec((Class<S>) state.getClass()), present::get, false);
        present.set(state);
        return keeper.snapshot(() -> null, largeBytes);
    }
}
