package io.balsa.simulator.check;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.simulator.Operation;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.RestoredTerms;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What one group has written, committed and sent in one history. It only grows: a recovery begins another record from the shared prefix.
 *
 * @hidden Internal, not part of the API.
 */
public final class HistoryRecord {
    public final SimHistory id;

    final @Nullable HistoryRecord parent;

    /** The log from which its recovery goes on; empty for the founders' history. */
    final Terms chosen = new Terms();

    /** The last entry of that log which the parent had committed. */
    final long sharedIndex;

    final Ledger ledger;
    final Committed committed;

    /** By session, and by the state machine's number of each message: the index that has sent it. */
    private final Map<Long, TreeMap<Long, Long>> messages = new LinkedHashMap<>();

    // By session: the first index at which any replica saw this happen.
    final TreeMap<Long, Long> opened = new TreeMap<>();
    final TreeMap<Long, Long> evicted = new TreeMap<>();
    final TreeMap<Long, Long> ended = new TreeMap<>();

    /** The payloads of the commands that a recovery has kept although they were not committed. */
    private final IntHashSet revived = new IntHashSet();

    /** Committed indexes that hold no configuration, so that each snapshot does not search the whole log again. */
    final BitSet withoutConfiguration = new BitSet();

    private Ledger.@Nullable Batch openBatch;

    // The highest that any of its nodes has reached.
    private long highestTerm;
    private long purgedIndex;

    HistoryRecord(SimHistory id) {
        this.id = id;
        parent = null;
        sharedIndex = 0;
        ledger = new Ledger();
        committed = new Committed();
    }

    HistoryRecord(SimHistory id, HistoryRecord parent, Terms log) {
        this.id = id;
        this.parent = parent;
        chosen.set(log);
        sharedIndex = log.sharedWith(parent.committed);
        ledger = parent.ledger.copy();
        committed = parent.committed.upTo(sharedIndex);
        parent.messages.forEach((session, sent) -> messages.put(session, sharedOf(sent)));
        opened.putAll(sharedOf(parent.opened));
        evicted.putAll(sharedOf(parent.evicted));
        ended.putAll(sharedOf(parent.ended));
        revived.addAll(parent.revived);
        for (long index = sharedIndex + 1; index <= log.last(); index++) {
            if (entryAt(index) instanceof Ledger.Entry kept) {
                revived.add(kept.payload);
            }
        }
    }

    private TreeMap<Long, Long> sharedOf(TreeMap<Long, Long> indexes) {
        TreeMap<Long, Long> shared = new TreeMap<>(indexes);
        shared.values().removeIf(index -> index > sharedIndex);
        return shared;
    }

    boolean isRecovered() {
        return parent != null;
    }

    /** Also true for itself. */
    boolean descendsFrom(SimHistory other) {
        return id.equals(other) || (parent != null && parent.descendsFrom(other));
    }

    /** Whether one of its recoveries went on from a log of an earlier cluster version, so that clients can only compare terms. */
    boolean hasUnnamedFork() {
        return parent != null
                && (parent.hasUnnamedFork()
                        || LongStream.rangeClosed(1, sharedIndex)
                                .noneMatch(index -> entryAt(index) instanceof Ledger.Entry entry
                                        && entry.versionSet >= RuleVersions.LINEAGE));
    }

    /** After a turn of one of its nodes. */
    void onTurn(long term, long firstIndex) {
        highestTerm = Math.max(highestTerm, term);
        purgedIndex = Math.max(purgedIndex, firstIndex - 1);
    }

    /** Of the leader that has committed its first entry of its own; 0 before. */
    private long firstLeaderTerm() {
        return committed.last() > chosen.last() ? committed.seenIn(chosen.last() + 1) : 0;
    }

    /** Whether clients take it for later than the other. A wrong clock can make that true of a history which the other has replaced. */
    boolean outranks(HistoryRecord other) {
        return !equals(other) && other.firstLeaderTerm() != 0 && firstLeaderTerm() >= other.firstLeaderTerm();
    }

    /** Whether one of its recoveries went on from a log that ends before the last election of the history before. */
    boolean hasMissedElection() {
        return parent != null && (parent.highestTerm > chosen.end().term() || parent.hasMissedElection());
    }

    /** Whether a node has purged an entry after that index. */
    boolean hasPurgedBeyond(long index) {
        return purgedIndex > index;
    }

    // The log.

    /** The commands of this batch are appended next. */
    void beginBatch(EntryFrame batch) {
        openBatch = new Ledger.Batch(batch.index(), batch.lastIndex(), ledger.hashOf(batch), batch.frameLength());
    }

    Ledger.@Nullable Batch openBatch() {
        return openBatch;
    }

    void append(EntryFrame entry, long previousTerm) {
        if (ledger.find(entry.index(), entry.term()) == null) {
            ledger.add(entry, previousTerm, openBatch, versionAt(entry.index() - 1, previousTerm));
        }
        if (openBatch != null && openBatch.lastIndex() == entry.index()) {
            openBatch = null;
        }
    }

    /** The cluster's version of the log that ends with that entry. The ledger lacks those that a recovery has written behind the log that it kept. */
    int versionAt(long index, long term) {
        if (ledger.find(index, term) instanceof Ledger.Entry entry) {
            return entry.logVersion;
        }
        return parent == null ? 0 : parent.versionAt(chosen.last(), chosen.termAt(chosen.last()));
    }

    public long commitIndex() {
        return committed.last();
    }

    /** Of an entry that is committed, or that the recovery has kept; 0 for any other. */
    long termAt(long index) {
        return index <= committed.last() ? committed.termAt(index) : chosen.termAt(index);
    }

    Ledger.@Nullable Entry entryAt(long index) {
        return ledger.find(index, termAt(index));
    }

    /** Whether it has the entry that the other history has at that index. Equal terms do not prove that, because two recoveries may choose the same. */
    public boolean shares(HistoryRecord other, long index) {
        return equals(other)
                || index == 0
                || (termAt(index) != 0
                        && termAt(index) == other.termAt(index)
                        && Objects.equals(entryAt(index), other.entryAt(index)));
    }

    /** Whether that is the configuration that {@code recover} has appended. */
    static boolean beginsHistory(long term, long termBefore) {
        return termBefore > 0 && term >= RestoredTerms.termAfter(termBefore, 0);
    }

    /** Whether that is the command that {@code recover} writes into the catalogue of hosts, right behind its configuration. No checker sees it written. */
    boolean isCommandOfRecovery(LongUnaryOperator terms, long index) {
        return isRecovered()
                && index > 2
                && terms.applyAsLong(index) == terms.applyAsLong(index - 1)
                && beginsHistory(terms.applyAsLong(index), terms.applyAsLong(index - 2));
    }

    // Commands.

    boolean hasAt(Operation command, long index) {
        return entryAt(index) instanceof Ledger.Entry entry && entry.payload == hashOf(command);
    }

    /** Whether a recovery has kept an entry of that command which was not committed, and which its client may know to be replaced. */
    boolean mayRevive(Operation command) {
        return !revived.isEmpty() && revived.contains(hashOf(command));
    }

    int hashOf(Operation operation) {
        return ledger.hashOf(new UnsafeBuffer(operation.payload()), 0, operation.payload().length);
    }

    /** Index at which an operation was applied; of a read, the last index that the answer reflects. */
    static long indexOf(Operation operation) {
        return operation.outcome() instanceof Outcome.Applied applied ? applied.index() : 0;
    }

    // Sessions.

    /** Whether that session began in this history. If not, its index may hold another session, or a request about this one, with its check. */
    boolean hasSession(long session, int check) {
        return opened.containsKey(publicIdOf(session))
                && entryAt(session) instanceof Ledger.Entry opening
                && opening.sessionCheck.equals(OptionalInt.of(check));
    }

    /** A process that has lost its session may begin the next at the same index, with the same check. Only the numbers of its commands go on. */
    boolean hasSessionOf(CommandId id) {
        return hasSession(id.session(), id.check())
                && entryAt(id.session()) instanceof Ledger.Entry opening
                && id.number() >= opening.firstNumber;
    }

    /** Also true if the entry that opened it has no check. */
    boolean mayHaveSession(long session, int check) {
        return !(entryAt(session) instanceof Ledger.Entry opening) || opening.sessionCheck.orElse(check) == check;
    }

    /** The id by which the state machine knows a session, which each resumption gives another id in the log. */
    long publicIdOf(long session) {
        return entryAt(session) instanceof Ledger.Entry entry && entry.resumedSession != 0
                ? entry.resumedSession
                : session;
    }

    public boolean isOpen(long session, int check) {
        return opened.containsKey(session) && !ended.containsKey(session) && hasSession(session, check);
    }

    /** The index of each message to a session, by its number. */
    TreeMap<Long, Long> messagesTo(long session) {
        return messages.computeIfAbsent(session, _ -> new TreeMap<>());
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
