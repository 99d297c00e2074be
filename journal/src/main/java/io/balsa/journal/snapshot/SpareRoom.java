package io.balsa.journal.snapshot;

import io.balsa.journal.errors.DiskShortage;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Room on the disk that the journal holds, and gives to a snapshot that needs it. Any thread.
 *
 * @param bytes   how much that is now
 * @param release gives all of it back
 */
public record SpareRoom(LongSupplier bytes, Runnable release, Owner owner) {
    static final SpareRoom NONE = new SpareRoom(() -> 0, () -> {});

    /** Of a journal without a reserve. */
    public SpareRoom(LongSupplier bytes, Runnable release) {
        this(bytes, release, new Owner() {});
    }

    /** For the groups of a host. The journal hears of the largest snapshot, or each small one would shrink the reserve. */
    SpareRoom shared() {
        AtomicLong largest = new AtomicLong();
        return new SpareRoom(bytes, release, new Owner() {
            @Override
            public boolean survivesFullDisk() {
                return owner.survivesFullDisk();
            }

            @Override
            public @Nullable DiskShortage shortage() {
                return owner.shortage();
            }

            @Override
            public boolean releaseForEvents(IOException failure) {
                return owner.releaseForEvents(failure);
            }

            @Override
            public void onWritingEnded() {
                owner.onWritingEnded();
            }

            @Override
            public void onNewestSnapshot(long length) {
                owner.onNewestSnapshot(largest.accumulateAndGet(length, Math::max));
            }
        });
    }

    /** The journal's side. */
    public interface Owner {
        /** Whether the node keeps running if a snapshot takes all free space. */
        default boolean survivesFullDisk() {
            return false;
        }

        /** What the disk lacks while the journal counts it as full; null while it has room. */
        default @Nullable DiskShortage shortage() {
            return null;
        }

        /** A write of events has failed. If space is lacking, the disk counts as full, and the log's reserve gives some. @return whether to try again */
        default boolean releaseForEvents(IOException failure) {
            return false;
        }

        /** A snapshot file has stopped growing, so released room may be taken back. */
        default void onWritingEnded() {}

        /** The length of the newest snapshot, which is a guess at that of the next. */
        default void onNewestSnapshot(long bytes) {}
    }
}
