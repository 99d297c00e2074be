package io.balsa.benchmarks.peer.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.service.Cluster;
import io.aeron.logbuffer.Header;
import io.balsa.benchmarks.peer.Tape;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A ledger whose snapshot is a header with the numbers of commands and accounts, and then messages that fill a frame. */
abstract sealed class SnapshottingService extends TapeService permits LedgerService, NamedLedgerService {
    private static final int FRAGMENT_LIMIT = 16;

    private long restoredCommands = -1;

    SnapshottingService(Tape tape) {
        super(tape);
    }

    abstract void beginRestore(int accounts);

    abstract void restore(DirectBuffer message, int offset, int length);

    /** False until {@link #beginRestore}, and while accounts are missing. */
    abstract boolean isRestored();

    /** On any thread that has seen the last command in {@link Tape#applied}. */
    abstract long checksum();

    final void offerHeader(ExclusivePublication snapshot, UnsafeBuffer message, int accounts) {
        message.putLong(0, tape().applied());
        message.putInt(Long.BYTES, accounts);
        offer(snapshot, message, Long.BYTES + Integer.BYTES);
    }

    final void offer(ExclusivePublication snapshot, DirectBuffer message, int length) {
        idleStrategy().reset();
        for (long result;
                (result = snapshot.offer(message, 0, length)) < 0;
                idleStrategy().idle()) {
            if (result != Publication.BACK_PRESSURED && result != Publication.ADMIN_ACTION) {
                throw new IllegalStateException("the snapshot failed: " + Publication.errorString(result));
            }
        }
    }

    @Override
    public final void onStart(Cluster started, @Nullable Image snapshot) {
        if (snapshot != null) {
            while (!isRestored()) {
                int fragments = snapshot.poll(this::onFragment, FRAGMENT_LIMIT);
                if (fragments == 0 && (snapshot.isClosed() || snapshot.isEndOfStream())) {
                    throw new IllegalStateException("the snapshot is incomplete");
                }
                started.idleStrategy().idle(fragments);
            }
            tape().rewind(restoredCommands, 0);
        }
        super.onStart(started, snapshot);
    }

    private void onFragment(DirectBuffer message, int offset, int length, Header header) {
        if (restoredCommands < 0) {
            restoredCommands = message.getLong(offset);
            beginRestore(message.getInt(offset + Long.BYTES));
        } else {
            restore(message, offset, length);
        }
    }
}
