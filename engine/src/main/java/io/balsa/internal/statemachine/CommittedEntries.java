package io.balsa.internal.statemachine;

import io.balsa.spi.EntryFrame;

/** The committed entries after the one that is being applied, as far as they are in memory. Loop thread. */
public interface CommittedEntries {
    /** For a log that is read one entry at a time. */
    CommittedEntries NONE = new CommittedEntries() {
        @Override
        public long commitIndex() {
            return 0;
        }

        @Override
        public boolean advance(EntryFrame frame) {
            return false;
        }
    };

    long commitIndex();

    /** Moves a frame to the entry after its own. @return false if that is not committed or not in memory; the frame is then undefined */
    boolean advance(EntryFrame frame);
}
