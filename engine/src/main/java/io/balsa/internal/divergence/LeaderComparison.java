package io.balsa.internal.divergence;

import io.balsa.internal.divergence.ReplayRecord.Point;
import io.balsa.internal.divergence.ReplayRecord.StateHash;
import io.balsa.internal.statemachine.Digest;
import io.balsa.internal.statemachine.OfflineApplier;
import io.balsa.internal.statemachine.StoredSchemas;
import io.balsa.node.StateMachineException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Compares a replay that follows a cluster with the leader's {@link ReplayRecord}, as the {@link ReplayGuard} compares a replica with its own.
 *
 * <p>The replay takes up the running hashes at one point of a record, and must arrive at those of any later one, however far away. If the hash of
 * the entries differs there, the two points are from unrelated records, and it takes up the hashes again. The code version of the leader matters
 * only for the state hash: other results are wrong for a reader, whatever the reason. One thread.
 */
public final class LeaderComparison {
    private final ArrayDeque<Point> ahead = new ArrayDeque<>();
    private final OfflineApplier applier;
    private final long codeVersion;
    private final long hashFormat;
    private final LongSupplier stateHash;

    private long inputs;
    private long outputs;
    private boolean coversResults = true;
    private @Nullable StateHash expected;
    private long hashedIndex;
    private long confirmedIndex;

    /** Whether the leader has said that it has nothing to compare with. */
    private boolean isWithoutRecord;

    private @Nullable String schema;
    private boolean changesReplies;

    /** The running hashes at the index of a saved state. Any others, such as {@link #NONE}, only lose the comparison up to the next point. */
    public record Hashes(long inputs, long outputs) {
        public static final Hashes NONE = new Hashes(0, 0);
    }

    /** @param hashFormat as {@link StateHasher#format} */
    public LeaderComparison(OfflineApplier applier, long codeVersion, long hashFormat, LongSupplier stateHash) {
        this.applier = applier;
        this.codeVersion = codeVersion;
        this.hashFormat = hashFormat;
        this.stateHash = stateHash;
        applier.keepDigest(coversResults);
    }

    /** Before the first entry. */
    public void resume(Hashes saved, long lastConfirmed) {
        inputs = saved.inputs;
        outputs = saved.outputs;
        confirmedIndex = lastConfirmed;
    }

    /** To resume from the present index. */
    public Hashes hashes() {
        return new Hashes(coversResults ? inputs : ~inputs, outputs);
    }

    /** No difference up to this index can still be found in the outputs. */
    public long confirmedIndex() {
        return confirmedIndex;
    }

    /** Whether the next entry is beyond the last record. A replay that asks for another one first passes none of its points. */
    public boolean needsRecord() {
        return ahead.isEmpty();
    }

    /**
     * Between two entries.
     *
     * @param bytes from {@link ReplayGuard#copyOfRecord}
     * @throws StateMachineException if the replay differs
     */
    public void onRecord(byte[] bytes) {
        ReplayRecord record =
                bytes.length == Journal.REPLAY_RECORD_LENGTH ? new ReplayRecord(new UnsafeBuffer(bytes)) : null;
        boolean withResults = record != null && record.hasDigestFormat(Reports.digestFormat(true));
        isWithoutRecord = record == null || !(withResults || record.hasDigestFormat(Reports.digestFormat(false)));
        // A leader in a dispute confirms nothing, and refutes nothing.
        if (record == null || isWithoutRecord || record.isSuspect()) {
            return;
        }
        if (withResults != coversResults) {
            coversResults = withResults;
            applier.keepDigest(withResults);
            // Restores what hashes() has saved for this digest, unless an entry was added with the other one.
            inputs = ~inputs;
        }
        long index = applier.index();
        if (index == 0) {
            inputs = record.firstInputs();
            outputs = 0;
        }
        record.points()
                .filter(point -> point.index() >= index)
                .distinct()
                .sorted(Comparator.comparingLong(Point::index))
                .forEach(ahead::add);
        expected = record.isOf(ReplayRecord.codeOf(codeVersion, withResults)) ? record.stateHash() : null;
        compare();
    }

    /**
     * The entry is applied whole.
     *
     * @throws StateMachineException if the replay differs
     */
    public void onApplied(EntryFrame entry) {
        inputs = Digest.mix(inputs, entry.checksum());
        outputs = Digest.mix(outputs, applier.takeEntryDigest());
        if (changesReplies()) {
            // The same results have other bytes, so the hashes are taken up again at the next point.
            inputs = 0;
        }
        compare();
    }

    private boolean changesReplies() {
        StoredSchemas schemas = applier.service.schemas();
        if (!Objects.equals(schema, schemas.inForce())) {
            schema = schemas.inForce();
            changesReplies = schemas.changesReplies();
        }
        return changesReplies;
    }

    private void compare() {
        long index = applier.index();
        if (expected != null && expected.index() == index && expected.format() == hashFormat && index > hashedIndex) {
            hashedIndex = index;
            long own = stateHash.getAsLong();
            if (own != 0 && own != expected.hash()) {
                throw difference("at index " + index + ", this replay has another state than the cluster");
            }
        }
        while (!ahead.isEmpty() && ahead.getFirst().index() <= index) {
            Point point = ahead.removeFirst();
            if (point.index() == index) {
                arriveAt(point);
            }
        }
        confirmedIndex = isWithoutRecord ? index : confirmedIndex;
    }

    private void arriveAt(Point point) {
        boolean isComparable = inputs == point.inputs();
        if (isComparable && outputs != point.outputs()) {
            throw difference("from index " + Math.min(confirmedIndex + 1, point.index()) + " to " + point.index()
                    + ", this replay has computed other results, messages, events or timers than the cluster");
        }
        inputs = point.inputs();
        outputs = point.outputs();
        if (isComparable || ahead.isEmpty()) {
            confirmedIndex = point.index();
        }
    }

    private StateMachineException difference(String what) {
        return new StateMachineException(
                applier.index(),
                what + ": its state machine is another build than the leader's, or is not deterministic. Follow again"
                        + " with the members' build, and replace what the listener has written since the index() at"
                        + " which that resumes. If that build stops too, delete the saved file and the cursor to"
                        + " start anew. See docs/replay.md#an-auditor-that-differs");
    }
}
