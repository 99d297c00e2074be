package io.balsa.simulator.check;

import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.frame.SessionRenewal;
import io.balsa.simulator.frame.WireVersions;
import io.balsa.spi.Checksum;
import io.balsa.spi.EntryFrame;
import java.util.Arrays;
import java.util.Objects;
import java.util.OptionalInt;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Every entry that any node of one history ever wrote, those included that were lost: by index and term. */
final class Ledger {
    private @Nullable Entry[] newest = new Entry[256];

    private final Checksum checksums = new Checksum();

    /** Of the bytes as they are, whatever the checksum among them says. */
    private record Hashes(int frame, int payload) {}

    /** A batch entry: the indexes that it covers, and the hash and length of its frame. */
    record Batch(long firstIndex, long lastIndex, int frame, int length) {}

    /** An entry, or one command of a batch, and the term of the one before it. */
    static final class Entry {
        private final @Nullable Entry before;
        final long term;
        final long previousTerm;
        final int frame;
        /** Bytes of log; those of a batch count at its first index. */
        final int length;

        final @Nullable Batch batch;
        final boolean isOnce;
        final SentFrame.@Nullable CommandName settled;
        final OptionalInt sessionCheck;
        final long openingToken;
        final long firstNumber;
        /** 0 unless it resumes a session. */
        final long resumedSession;

        final int versionSet;
        /** The highest that this entry or an earlier one of its log has set. */
        int logVersion;

        final boolean isCommand;
        final boolean isConfiguration;
        final int payload;
        final long session;
        final long sequence;

        Entry(@Nullable Entry before, EntryFrame frame, long previousTerm, Hashes hashes, @Nullable Batch batch) {
            this.before = before;
            this.term = frame.term();
            this.previousTerm = previousTerm;
            this.frame = hashes.frame();
            this.length =
                    batch == null ? frame.frameLength() : batch.firstIndex() == frame.index() ? batch.length() : 0;
            this.batch = batch;
            this.settled = SentFrame.settledBy(frame);
            this.openingToken = SentFrame.openingTokenOf(frame);
            this.resumedSession = SessionRenewal.of(frame) instanceof SessionRenewal renewal && renewal.isResumption()
                    ? renewal.session()
                    : 0;
            this.firstNumber = resumedSession == 0 ? SentFrame.firstNumberOf(frame) : 0;
            OptionalInt named = SentFrame.sessionCheckOf(frame);
            this.sessionCheck =
                    resumedSession == 0 ? named : OptionalInt.of(named.orElseThrow() ^ Long.hashCode(openingToken));
            this.versionSet = WireVersions.versionSetBy(frame);
            this.isOnce = frame.isOnce();
            this.isCommand = frame.isCommand();
            this.isConfiguration = SentFrame.isConfiguration(frame);
            this.payload = hashes.payload();
            this.session = frame.session();
            this.sequence = frame.sequence();
        }
    }

    /** For a new history. Both hold the same objects for the entries so far, and different ones for all later entries. */
    Ledger copy() {
        Ledger copy = new Ledger();
        copy.newest = newest.clone();
        return copy;
    }

    /** Null when nobody ever wrote it. */
    @Nullable
    Entry find(long index, long term) {
        Entry entry = index < newest.length ? newest[(int) index] : null;
        while (entry != null && entry.term != term) {
            entry = entry.before;
        }
        return entry;
    }

    /** The batch that covers an index; null when there is none. */
    @Nullable
    Batch batchAt(long index, long term) {
        Entry entry = find(index, term);
        return entry == null ? null : entry.batch;
    }

    /** Whether a frame, which may be a batch, is the one that is known. */
    boolean isSame(Entry known, EntryFrame frame) {
        Batch batch = frame.isBatch() ? known.batch : null;
        return hashOf(frame) == (batch == null ? known.frame : batch.frame());
    }

    /** What {@link Entry#frame} is for a frame like that. */
    int hashOf(EntryFrame frame) {
        return hashOf(frame.buffer(), frame.frameOffset(), frame.frameLength());
    }

    /** What {@link Entry#payload} is for a payload like that. */
    int hashOf(DirectBuffer buffer, int offset, int length) {
        return checksums.of(buffer, offset, length);
    }

    void add(EntryFrame frame, long previousTerm, @Nullable Batch batch, int versionBefore) {
        int index = Math.toIntExact(frame.index());
        if (index >= newest.length) {
            newest = Arrays.copyOf(newest, Math.max(2 * newest.length, index + 1));
        }
        int payload = hashOf(frame.buffer(), frame.offset(), frame.length());
        newest[index] = new Entry(newest[index], frame, previousTerm, new Hashes(hashOf(frame), payload), batch);
        Entry added = Objects.requireNonNull(newest[index]);
        added.logVersion = Math.max(added.versionSet, versionBefore);
    }
}
