package io.balsa.internal.host.journal;

import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import org.agrona.DirectBuffer;

/** Reads the whole underlying log in order, and blocks meanwhile. */
final class LogPass {
    private final Journal underlying;
    private final int readBytes;
    private final Runnable idle;
    private long nextBlock;

    interface Visitor {
        /** Consecutive intact blocks. */
        void onBlocks(DirectBuffer blocks, int offset, int length);

        void onLost(long firstBlock, long lastBlock);
    }

    /** @param idle runs whenever a read is not done yet */
    LogPass(Journal underlying, int readBytes, Runnable idle) {
        this.underlying = underlying;
        this.readBytes = readBytes;
        this.idle = idle;
    }

    void run(Visitor visitor) {
        JournalEvents events = new Events(visitor);
        long lastBlock = underlying.recovered().lastIndex();
        nextBlock = underlying.recovered().firstIndex();
        while (nextBlock <= lastBlock) {
            long wanted = nextBlock;
            underlying.read(0, wanted, lastBlock, readBytes);
            while (nextBlock == wanted) {
                if (underlying.poll(events) == 0) {
                    idle.run();
                }
            }
        }
    }

    private final class Events implements JournalEvents {
        private final Visitor visitor;

        Events(Visitor visitor) {
            this.visitor = visitor;
        }

        @Override
        public void onDurable(long position) {}

        @Override
        public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
            if (length > 0) {
                visitor.onBlocks(frames, offset, length);
            } else if (lastIndex >= firstIndex) {
                visitor.onLost(firstIndex, lastIndex);
            } else {
                throw new JournalException("entry " + nextBlock + " of the host's journal could not be read");
            }
            nextBlock = lastIndex + 1;
        }
    }
}
