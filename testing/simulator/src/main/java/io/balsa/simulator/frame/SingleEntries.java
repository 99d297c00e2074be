package io.balsa.simulator.frame;

import io.balsa.codec.EntryType;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.EntryFrame;
import java.util.function.Consumer;
import org.agrona.ExpandableArrayBuffer;

/** Shows a batch entry as the entries that its commands would have had one by one. Reused; one thread. */
public final class SingleEntries {
    private final CommandBatch commands = new CommandBatch();
    private final EntryFrame.Writer writer = new EntryFrame.Writer();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final EntryFrame single = new EntryFrame();

    /** Passes one entry for each index, valid only during the call. An entry that is not a batch is passed as it is. */
    public void forEach(EntryFrame entry, Consumer<EntryFrame> action) {
        if (!entry.isBatch()) {
            action.accept(entry);
            return;
        }
        for (commands.wrap(entry); commands.next(); ) {
            action.accept(frameCommand(entry));
        }
    }

    private EntryFrame frameCommand(EntryFrame batch) {
        EntryType type = batch.isOnce() ? EntryType.ONCE : EntryType.COMMAND;
        long sequence = batch.isOnce()
                ? CommandNumber.pack(commands.sequence(), CommandNumber.lowest(batch.sequence()))
                : commands.sequence();
        buffer.checkLimit(EntryFrame.frameLength(commands.length()));
        int frameLength = writer.origin(batch.session(), sequence, batch.clusterTimeMs())
                .begin(buffer, 0, type, commands.index(), batch.term(), commands.length());
        buffer.putBytes(EntryFrame.HEADER_LENGTH, commands.buffer(), commands.offset(), commands.length());
        writer.finish(buffer, 0, frameLength);
        return single.wrap(buffer, 0);
    }
}
