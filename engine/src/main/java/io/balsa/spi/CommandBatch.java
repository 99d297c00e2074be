package io.balsa.spi;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.Command;
import io.balsa.codec.BatchHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The commands of one entry, one after the other. An entry with a single command reads as a batch of one. A flyweight; not thread safe.
 *
 * <p>The payload of a batch is the template {@code BatchHeader}, then a length and the bytes of each command. The sender writes it, and it
 * reaches the log, the journal and the state machine unchanged.
 *
 * @hidden Internal, not part of the API.
 */
public final class CommandBatch implements Command {
    /** Bytes before the first command's length. */
    public static final int HEADER_LENGTH = BatchHeaderDecoder.BLOCK_LENGTH;

    /** Bytes before each command. */
    public static final int PREFIX_LENGTH = Integer.BYTES;

    private static final int CHECKSUM = BatchHeaderDecoder.checksumEncodingOffset();
    private static final int COUNT = BatchHeaderDecoder.commandCountEncodingOffset();

    private EntryFrame entry = new EntryFrame();
    private int number;
    private int next;
    private int offset;
    private int length;

    /** Completes the header of a batch whose commands are in place. {@code length} includes the header. */
    public static void seal(MutableDirectBuffer batch, int offset, int length, int count, Checksum checksum) {
        batch.putInt(offset + COUNT, count, LITTLE_ENDIAN);
        batch.putInt(offset + CHECKSUM, checksum.of(batch, offset + COUNT, length - COUNT), LITTLE_ENDIAN);
    }

    /** How many commands the header of a batch announces. */
    public static int count(DirectBuffer batch, int offset) {
        return batch.getInt(offset + COUNT, LITTLE_ENDIAN);
    }

    /** Whether the bytes are a batch of at least one command: the checksum is right, and the lengths add up. */
    public static boolean isValid(DirectBuffer batch, int offset, int length, Checksum checksum) {
        if (length < HEADER_LENGTH + PREFIX_LENGTH || !hasRightChecksum(batch, offset, length, checksum)) {
            return false;
        }
        int end = offset + length;
        int at = offset + HEADER_LENGTH;
        int count = 0;
        for (; end - at >= PREFIX_LENGTH; count++) {
            int commandLength = batch.getInt(at, LITTLE_ENDIAN);
            at += PREFIX_LENGTH;
            if (commandLength < 0 || commandLength > end - at) {
                return false;
            }
            at += commandLength;
        }
        return at == end && count == count(batch, offset);
    }

    static boolean hasRightChecksum(DirectBuffer batch, int offset, int length, Checksum checksum) {
        return batch.getInt(offset + CHECKSUM, LITTLE_ENDIAN) == checksum.of(batch, offset + COUNT, length - COUNT);
    }

    /** Stands before the first command of an entry, which must not be wrapped anew while this is in use. */
    public CommandBatch wrap(EntryFrame commands) {
        entry = commands;
        number = -1;
        next = commands.offset() + HEADER_LENGTH;
        return this;
    }

    /** Moves to the position of another. */
    public void moveTo(CommandBatch other) {
        entry = other.entry;
        number = other.number;
        next = other.next;
        offset = other.offset;
        length = other.length;
    }

    /** Moves to the next command. @return false when there is none */
    public boolean next() {
        if (number + 1 >= entry.indexCount()) {
            return false;
        }
        number++;
        if (entry.isBatch()) {
            length = entry.buffer().getInt(next, LITTLE_ENDIAN);
            offset = next + PREFIX_LENGTH;
            next = offset + length;
        } else {
            offset = entry.offset();
            length = entry.length();
        }
        return true;
    }

    @Override
    public long index() {
        return entry.index() + number;
    }

    @Override
    public long term() {
        return entry.term();
    }

    @Override
    public long clusterTimeMs() {
        return TimeStamps.millis(entry.clusterTimeMs());
    }

    @Override
    public long session() {
        return entry.session();
    }

    @Override
    public long sequence() {
        return (entry.isOnce() ? CommandNumber.number(entry.sequence()) : entry.sequence()) + number;
    }

    /** The entry's own buffer, which holds more than this command. */
    @Override
    public DirectBuffer buffer() {
        return entry.buffer();
    }

    @Override
    public int offset() {
        return offset;
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public String toString() {
        return "command " + index() + " of " + entry;
    }
}
