package io.balsa.internal.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.codec.SessionTermsEncoder;
import io.balsa.internal.client.LengthPrefixed;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.eventloop.TimeBudget;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.internal.wire.SettledCommand;
import io.balsa.node.LoopCounters;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Makes entries with rising indexes and applies them to a {@link Service}, as a node does with committed ones. */
final class LogFixture {
    static final int MAX_RESULT_LENGTH = 30_000;

    final Service service;
    final GuardedStateMachine machine;
    /** Never used up. */
    final TimeBudget budget = new TimeBudget(new LoopClock(() -> 0, () -> 0), 1_000_000_000);

    long nextIndex = 2;
    long term = 1;
    long stamp = 100;
    /** Most commands in one block of results. */
    int blockCommands = Integer.MAX_VALUE;

    CommittedEntries following = CommittedEntries.NONE;

    LogFixture(Service service) {
        this(service, MAX_RESULT_LENGTH);
    }

    LogFixture(Service service, int maxResultLength) {
        this.service = service;
        this.machine = new GuardedStateMachine(
                service, maxResultLength, new LoopCounters(), new Interrupts(), BufferPool.NONE);
    }

    EntryFrame entry(EntryType type, long session, long sequence, DirectBuffer payload) {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[EntryFrame.frameLength(payload.capacity())]);
        new EntryFrame.Writer().origin(session, sequence, stamp).write(buffer, 0, type, nextIndex, term, payload);
        EntryFrame entry = new EntryFrame().wrap(buffer, 0);
        nextIndex = entry.lastIndex() + 1;
        return entry;
    }

    /** One command of a session, or a batch. */
    EntryFrame once(long session, long first, long lowest, List<String> commands) {
        long sequence = CommandNumber.pack(first, lowest);
        return commands.size() == 1
                ? entry(
                        EntryType.ONCE,
                        session,
                        sequence,
                        new UnsafeBuffer(commands.getFirst().getBytes(UTF_8)))
                : entry(EntryType.ONCE_BATCH, session, sequence, batch(commands));
    }

    static DirectBuffer batch(List<String> commands) {
        return LengthPrefixed.batch(LengthPrefixed.of(commands), commands.size());
    }

    /** @return each result as {@code index/term result}, or only the reason for which the entry was skipped */
    List<String> apply(EntryFrame entry) {
        machine.reach(entry, budget);
        Reason refusal = machine.begin(entry);
        List<String> results = new ArrayList<>();
        while (service.remaining() > 0) {
            results.addAll(describe(machine.next(entry, blockCommands, budget, following)));
        }
        return refusal == null ? results : List.of(refusal.name());
    }

    List<String> apply(EntryType type) {
        return apply(entry(type, 0, 0, new UnsafeBuffer(new byte[0])));
    }

    List<String> applyOnce(long session, long first, long lowest, String... commands) {
        return apply(once(session, first, lowest, List.of(commands)));
    }

    static List<String> describe(ResultBlock block) {
        List<String> results = block.count() == 1
                ? List.of(block.buffer().getStringWithoutLengthUtf8(block.offset(), block.length()))
                : LengthPrefixed.read(block.buffer(), block.offset(), block.length());
        List<String> described = new ArrayList<>();
        results.forEach(
                result -> described.add((block.index() + described.size()) + "/" + block.term() + " " + result));
        return described;
    }

    /** Opens a session with a timeout of a second. @return its id */
    long openSession() {
        EntryFrame entry = change(SessionChange.OPEN, 0, 0);
        apply(entry);
        return entry.index();
    }

    /** As {@link #openSession}, for a session that can hold numbers and keep answers. */
    long beginSession() {
        EntryFrame entry = change(SessionChange.BEGIN_STRICT, 0, 0);
        apply(entry);
        return entry.index();
    }

    void hold(long session, long number) {
        apply(change(SessionChange.HOLD, session, number));
    }

    /** Asks what became of a command. */
    Outcome settle(long session, long number) {
        EntryFrame entry = change(SessionChange.SETTLE, session, number);
        machine.begin(entry);
        ResultBlock answer = machine.next(entry, 1, budget, following);
        return SettledCommand.read(answer.buffer(), answer.offset(), answer.length());
    }

    private EntryFrame change(SessionChange change, long session, long number) {
        boolean hasTerms = change.value() >= SessionChange.BEGIN.value();
        UnsafeBuffer payload = new UnsafeBuffer(
                new byte[SessionEntryEncoder.BLOCK_LENGTH + (hasTerms ? SessionTermsEncoder.BLOCK_LENGTH : 0)]);
        if (hasTerms) {
            new SessionTermsEncoder()
                    .wrap(payload, SessionEntryEncoder.BLOCK_LENGTH)
                    .bound(Long.MAX_VALUE);
        }
        new SessionEntryEncoder()
                .wrap(payload, 0)
                .session(session)
                .command(number)
                .timeoutMs(1000)
                .change(change);
        return entry(EntryType.SESSION, 0, 0, payload);
    }

    /** Takes a snapshot, and opens it. */
    SnapshotStore.Content snapshot() throws IOException {
        MemorySnapshotStore store = new MemorySnapshotStore();
        SnapshotHead head = new SnapshotHead(nextIndex - 1, term, stamp, 0, new byte[0], 1);
        try (ServiceSnapshot snapshot = Objects.requireNonNull(service.snapshot());
                SnapshotStore.Writing file = store.write(head)) {
            snapshot.writeTo(file.state(), file);
            file.finish();
        }
        return store.open(head);
    }

    byte[] sessionBytes() throws IOException {
        try (SnapshotStore.Content content = snapshot()) {
            content.state().readAllBytes();
            return content.sessions();
        }
    }

    /** Goes on where another log is, from its snapshot. */
    LogFixture restore(LogFixture other) throws IOException {
        try (SnapshotStore.Content content = other.snapshot()) {
            service.restore(content).run();
        }
        nextIndex = other.nextIndex;
        return this;
    }
}
