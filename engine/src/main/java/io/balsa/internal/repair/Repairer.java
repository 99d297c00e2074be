package io.balsa.internal.repair;

import io.balsa.codec.RepairReplyDecoder;
import io.balsa.codec.RepairRequestDecoder;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.node.Counter;
import io.balsa.spi.JournalRepair;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Starts a {@link Repair} when the journal is damaged, and answers members that repair theirs. Allocates nothing until then. */
public final class Repairer implements LoopPart {
    private final RepairSetup setup;
    private final JournalRepair journal;
    private final RepairMessages messages;
    private @Nullable Repair repair;

    public Repairer(RepairSetup setup, JournalRepair journal) {
        this.setup = setup;
        this.journal = journal;
        messages = new RepairMessages(setup.raft(), setup.links(), journal, setup.snapshotIndex());
    }

    /** Once a turn, after the journal was polled. */
    public void poll(long nowNs) {
        if (!journal.isBusy()) {
            return;
        }
        if (journal.found() == journal.repaired()) {
            if (repair != null) {
                repair.close();
            }
            repair = null;
        } else if (repair == null) {
            repair = new Repair(setup, journal, messages, nowNs);
        }
        setup.counters().set(Counter.JOURNAL_DAMAGE_FOUND, journal.found());
        setup.counters().set(Counter.JOURNAL_DAMAGE_REPAIRED, journal.repaired());
        if (repair != null) {
            repair.poll(nowNs);
        }
        Shortage shortage = shortage();
        setup.counters().set(Counter.JOURNAL_ENTRIES_LOST, shortage == null ? 0 : shortage.lost());
    }

    private @Nullable Shortage shortage() {
        return repair == null ? null : repair.shortage();
    }

    /** Why the repair makes no progress, as it was logged; null if it does, or there is none. */
    public @Nullable String problem() {
        Shortage shortage = shortage();
        return shortage == null ? null : shortage.describe();
    }

    /** While a repair is under way, the index up to which a purge removes all holes; otherwise 0. */
    public long holesUpTo() {
        return repair == null ? 0 : journal.damagedUpTo();
    }

    /** An admitted {@code RepairRequest} or {@code RepairReply}. */
    public void onMessage(ReceivedFrame received, DirectBuffer frame) {
        // Index and term identify an entry only within one history.
        if (HistoryId.differ(setup.raft().envelope().history().id(), received.history())) {
            return;
        }
        int body = received.bodyOffset();
        int block = received.blockLength();
        if (received.template() == RepairRequestDecoder.TEMPLATE_ID) {
            RepairRequestDecoder request = new RepairRequestDecoder().wrap(frame, body, block, received.version());
            messages.onRequest(received.sender(), request, setup.maxBytes());
        } else if (repair != null) {
            var reply = messages.decode(new RepairReplyDecoder().wrap(frame, body, block, received.version()));
            if (reply != null) {
                repair.onReply(received.sender(), reply);
            }
        }
    }

    @Override
    public boolean isIdle() {
        return repair == null;
    }

    @Override
    public void releaseBuffers() {}
}
