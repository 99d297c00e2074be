package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.CapturedLog;
import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.codec.EntryType;
import io.balsa.internal.wire.CallerCodec;
import io.balsa.spi.EntryFrame;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Which commands a state machine sees before it applies them, and that nothing it does there changes what is applied. */
class PreviewTest {
    private static final int WINDOW = Preview.MAX_COMMANDS;

    private final List<List<String>> previews = new ArrayList<>();
    private final List<String> applied = new ArrayList<>();
    private final List<String> origins = new ArrayList<>();
    private Consumer<Iterator<Command>> onPreview = commands -> {
        List<String> seen = new ArrayList<>();
        commands.forEachRemaining(command -> seen.add(describe(command)));
        assertThat(applied).doesNotContainAnyElementsOf(seen);
        previews.add(seen);
    };

    private final LogFixture log = new LogFixture(Service.of(new StateMachine() {
        @Override
        public void preview(Iterator<Command> commands) {
            onPreview.accept(commands);
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            applied.add(describe(command));
            origins.add(originOf(command));
            result.putBytes(command.buffer(), command.offset(), command.length());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }));
    private final long session = log.openSession();

    private static String describe(Command command) {
        String payload =
                command.buffer().getStringWithoutLengthUtf8(0, command.buffer().capacity());
        return command.index() + "/" + command.term() + " " + payload;
    }

    private EntryFrame batch(long first, int count) {
        return log.once(
                session,
                first,
                1,
                IntStream.range(0, count).mapToObj("x"::repeat).toList());
    }

    @Test
    void aBatchIsShownInWindowsAheadOfItsCommands() {
        List<String> results = log.apply(batch(1, 2 * WINDOW + 5));

        assertThat(previews).map(List::size).containsExactly(WINDOW, WINDOW, 5);
        assertThat(previews.stream().flatMap(List::stream).toList())
                .isEqualTo(applied)
                .isEqualTo(results);
    }

    private void commitTogether(List<EntryFrame> entries) {
        commitUpTo(entries.getLast().lastIndex(), entries);
    }

    private void commitUpTo(long index, List<EntryFrame> entries) {
        log.following = new CommittedEntries() {
            @Override
            public long commitIndex() {
                return index;
            }

            @Override
            public boolean advance(EntryFrame frame) {
                EntryFrame next = entries.stream()
                        .filter(each -> each.index() > frame.index())
                        .findFirst()
                        .orElseThrow();
                frame.wrap(next.buffer(), next.frameOffset());
                return true;
            }
        };
        entries.stream().filter(entry -> entry.index() <= index).forEach(log::apply);
    }

    private EntryFrame noOp() {
        return log.entry(EntryType.NO_OP, 0, 0, new UnsafeBuffer(new byte[0]));
    }

    @Test
    void aWindowSpansEntries() {
        commitTogether(List.of(batch(1, 1), batch(2, 1), batch(3, WINDOW), batch(WINDOW + 3, 1)));

        assertThat(previews).containsExactly(applied.subList(0, WINDOW), applied.subList(WINDOW, WINDOW + 3));
    }

    @Test
    void aWindowEndsAtAnEntryWithoutCommands() {
        commitTogether(List.of(batch(1, 1), batch(2, 1), noOp(), batch(3, 1), noOp(), batch(4, 3), noOp()));

        assertThat(previews).containsExactly(applied.subList(0, 2), applied.subList(3, 6));
    }

    @Test
    void aWindowEndsAtTheCommitIndex() {
        commitUpTo(4, List.of(batch(1, 1), batch(2, 1), batch(3, 1)));

        assertThat(previews).containsExactly(List.of("3/1 ", "4/1 "));
    }

    @Test
    void aWindowHasFewLongCommands() {
        List<String> command = List.of("c".repeat(Preview.MAX_LATER_BYTES / 3));
        commitTogether(IntStream.rangeClosed(1, 6)
                .mapToObj(i -> log.once(session, i, i, command))
                .toList());

        assertThat(previews).map(List::size).containsExactly(4, 2);
    }

    @Test
    void aRetryInAWindowIsNotAppliedAgain() {
        commitTogether(List.of(batch(1, 2), batch(1, 2), batch(3, 1)));

        assertThat(previews).map(List::size).containsExactly(5);
        assertThat(applied).containsExactly("3/1 ", "4/1 x", "7/1 ");
    }

    @Test
    void eachCommandHasItsOwnOriginUntilTheNextIsTaken() {
        long other = log.openSession();
        Identity caller = new Identity("teller", Identity.Role.WRITE);
        log.apply(ofCaller(EntryType.CALLER, CallerCodec.encode(caller)));
        List<String> shown = new ArrayList<>();
        onPreview = commands -> {
            for (boolean hasNext = true; hasNext; ) {
                Command command = commands.next();
                hasNext = commands.hasNext();
                shown.add(originOf(command));
            }
        };

        commitTogether(
                List.of(batch(1, 1), log.once(other, 7, 7, List.of("a")), ofCaller(EntryType.COMMAND, new byte[1])));

        assertThat(shown).isEqualTo(origins).containsExactly(session + " 1 null", other + " 7 null", "0 0 " + caller);
    }

    private EntryFrame ofCaller(EntryType type, byte[] payload) {
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[EntryFrame.frameLength(payload.length)]);
        new EntryFrame.Writer()
                .origin(0, 0, log.stamp)
                .caller(1)
                .write(bytes, 0, type, log.nextIndex++, log.term, new UnsafeBuffer(payload));
        return new EntryFrame().wrap(bytes, 0);
    }

    private static String originOf(Command command) {
        return command.session() + " " + command.sequence() + " " + command.caller();
    }

    @Test
    void aLoneCommandAndARetryAreNotShown() {
        log.applyOnce(session, 1, 1, "alone");
        assertThat(previews).isEmpty();

        log.apply(batch(2, 3));
        assertThat(log.apply(batch(2, 3))).hasSize(3);
        assertThat(previews).hasSize(1);
    }

    @Test
    void aBatchThatTakesSeveralBlocksOfResultsIsShownOnce() {
        String large = "r".repeat(10_000);
        log.apply(log.once(
                session, 1, 1, IntStream.range(0, 10).mapToObj(i -> large + i).toList()));

        assertThat(previews).containsExactly(applied);
    }

    @Test
    void nothingIsShownBeyondWhatMayBeAppliedNow() {
        log.blockCommands = 4;
        log.apply(batch(1, 9));

        assertThat(previews).containsExactly(applied.subList(0, 4), applied.subList(4, 8));
    }

    @Test
    void aPreviewThatThrowsIsLoggedOnceAndIgnored() {
        onPreview = commands -> {
            commands.next();
            Thread.currentThread().interrupt();
            throw new AssertionError("a faulty hint");
        };
        try (CapturedLog lines = new CapturedLog("io.balsa.node")) {
            List<String> results = log.apply(batch(1, 3 * WINDOW));

            assertThat(results).isEqualTo(applied).hasSize(3 * WINDOW).startsWith("3/1 ", "4/1 x");
            assertThat(Thread.interrupted()).isFalse();
            await().until(() -> !lines.containing("a faulty hint").isEmpty());
            assertThat(lines.containing("a faulty hint"))
                    .singleElement()
                    .asString()
                    .contains("index 3.");
        }
    }

    @Test
    void aProcessWithoutMemoryDoesNotGoOn() {
        onPreview = _ -> {
            throw new OutOfMemoryError("full");
        };

        assertThatThrownBy(() -> log.apply(batch(1, 2))).hasMessage("full");
    }

    @Test
    void aPreviewHasNoEffects() {
        List<Integer> checked = new ArrayList<>();
        onPreview = _ -> {
            var effects = log.service.effects();
            DirectBuffer message = LogFixture.batch(List.of("m"));
            assertThatIllegalStateException()
                    .isThrownBy(() -> effects.schedule(1, 1))
                    .withMessageContainingAll(
                            "apply", "onTimer", "onTimeReset", "onVersionRaised", "onSessionOpened", "onSessionEnded");
            assertThatIllegalStateException().isThrownBy(() -> effects.cancel(1));
            assertThatIllegalStateException().isThrownBy(() -> effects.send(session, message, 0, 1));
            assertThatIllegalStateException().isThrownBy(() -> effects.sendToAllSessions(message, 0, 1));
            assertThatIllegalStateException().isThrownBy(() -> effects.endSession(session));
            checked.add(applied.size());
        };

        log.apply(batch(1, 2 * WINDOW));

        assertThat(checked).containsExactly(0, WINDOW);
        assertThat(log.service.pendingTimers()).isZero();
        assertThat(log.service.messagesTo(session)).isZero();
    }

    @Test
    void anIteratorThatIsKeptHasEnded() {
        List<Iterator<Command>> kept = new ArrayList<>();
        onPreview = kept::add;

        log.apply(batch(1, 2));

        assertThatThrownBy(kept.getFirst()::next).isInstanceOf(NoSuchElementException.class);
    }
}
