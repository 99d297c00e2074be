package io.balsa.internal.request;

import io.balsa.internal.client.SessionMessage;
import io.balsa.spi.ArrayCost;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The stored messages of one session, or the broadcasts of a replica, by ascending number. A record is a message, or a run: consecutive
 * broadcasts, which the session has received under consecutive numbers. Loop thread.
 */
final class Mailbox {
    /** Of each record. */
    static final int HEADER_LENGTH = 28;

    static final long NONE = Long.MAX_VALUE;

    private static final int NUMBER_OFFSET = 0;
    /** In a run, the number of its first broadcast. */
    private static final int INDEX_OFFSET = 8;

    private static final int TERM_OFFSET = 16;
    /** In a run, minus the count of its broadcasts. */
    private static final int LENGTH_OFFSET = 24;

    /** The unit in which memory is taken and freed. */
    static final class Block {
        /** The heap of its objects, and of a mailbox that has no other. */
        private static final int OVERHEAD = 192;

        final UnsafeBuffer bytes;

        // Its neighbours in the budget's list.
        @Nullable
        Block older;

        @Nullable
        Block newer;

        @Nullable
        Mailbox owner;

        /** Another in each use. */
        long id;

        /** The cost of all earlier blocks of its mailbox. */
        private long position;

        /** The first broadcast that was not before its first record. */
        private long nextBroadcast;

        private long lastNumber;
        private int lastRecord;
        private int length;

        Block(int capacity) {
            bytes = new UnsafeBuffer(new byte[capacity]);
        }

        long cost() {
            return costOf(bytes.capacity());
        }

        static long costOf(int capacity) {
            return ArrayCost.of(capacity) + OVERHEAD;
        }

        boolean isAwaited() {
            return lastNumber >= Objects.requireNonNull(owner).awaitedFrom;
        }

        boolean hasRoomFor(int payloadLength) {
            return length + HEADER_LENGTH + payloadLength <= bytes.capacity();
        }

        /** @param term of the message's entry, which may be compacted before the message is sent */
        void add(long number, SessionMessage message, long term) {
            begin(number, message.index(), message.length());
            bytes.putLong(lastRecord + TERM_OFFSET, term);
            bytes.putBytes(length, message.buffer(), message.offset(), message.length());
            length += message.length();
        }

        /** So many broadcasts, up to that one, were the messages up to that number. */
        void addRun(long number, long broadcast, int count) {
            begin(number - count + 1, broadcast - count + 1, -count);
            lastNumber = number;
        }

        private void begin(long number, long index, int payloadLength) {
            lastRecord = length;
            lastNumber = number;
            length += HEADER_LENGTH;
            bytes.putLong(lastRecord + NUMBER_OFFSET, number);
            bytes.putLong(lastRecord + INDEX_OFFSET, index);
            bytes.putInt(lastRecord + LENGTH_OFFSET, payloadLength);
        }

        boolean isRun(int record) {
            return bytes.getInt(record + LENGTH_OFFSET) < 0;
        }

        long number(int record) {
            return bytes.getLong(record + NUMBER_OFFSET);
        }

        long lastNumber(int record) {
            return number(record) + Math.max(0, -bytes.getInt(record + LENGTH_OFFSET) - 1);
        }

        /** The broadcast that has this number in a run. */
        long broadcastOf(int run, long number) {
            return bytes.getLong(run + INDEX_OFFSET) + number - number(run);
        }

        long term(int record) {
            return bytes.getLong(record + TERM_OFFSET);
        }

        /** Sets the index and payload of a message. */
        void show(int record, SessionMessage message) {
            message.at(bytes.getLong(record + INDEX_OFFSET))
                    .payload(bytes, record + HEADER_LENGTH, bytes.getInt(record + LENGTH_OFFSET));
        }

        private int after(int record) {
            return record + HEADER_LENGTH + Math.max(0, bytes.getInt(record + LENGTH_OFFSET));
        }
    }

    /** Where a reader has found its last record. It is only a hint, and keeps no block reachable. */
    static final class Cursor {
        int record;
        private long serial;
        private long blockId;
    }

    final long session;

    /** While the budget makes room: the lowest number that a listener still needs. */
    long awaitedFrom = NONE;

    private final Consumer<Mailbox> onEmpty;

    /** A ring, by serial number. */
    private @Nullable Block[] blocks = new Block[2];

    private long firstSerial;
    private long endSerial;
    private long endPosition;

    Mailbox(long session, Consumer<Mailbox> onEmpty) {
        this.session = session;
        this.onEmpty = onEmpty;
    }

    boolean isEmpty() {
        return firstSerial == endSerial;
    }

    /** Unless it is empty. */
    Block first() {
        return at(firstSerial);
    }

    /** Unless it is empty. */
    Block last() {
        return at(endSerial - 1);
    }

    /** 0 if it is empty. */
    long lastNumber() {
        return isEmpty() ? 0 : last().lastNumber;
    }

    private Block at(long serial) {
        return Objects.requireNonNull(blocks[(int) serial & (blocks.length - 1)]);
    }

    /** The caller adds a record to the block at once. */
    void append(Block block, long nextBroadcast) {
        if (endSerial - firstSerial == blocks.length) {
            resize(2 * blocks.length);
        }
        block.owner = this;
        block.position = endPosition;
        block.nextBroadcast = nextBroadcast;
        block.length = 0;
        blocks[(int) endSerial++ & (blocks.length - 1)] = block;
        endPosition += block.cost();
    }

    void removeFirst() {
        first().owner = null;
        blocks[(int) firstSerial++ & (blocks.length - 1)] = null;
        if (isEmpty()) {
            onEmpty.accept(this);
        } else if (8 * (endSerial - firstSerial) < blocks.length) {
            resize(blocks.length / 2);
        }
    }

    private void resize(int length) {
        @Nullable Block[] resized = new Block[length];
        for (long serial = firstSerial; serial < endSerial; serial++) {
            resized[(int) serial & (length - 1)] = at(serial);
        }
        blocks = resized;
    }

    /** Moves a cursor to the first record that has this number or a higher one. @return its block; null if there is none */
    @Nullable
    Block seek(Cursor cursor, long number) {
        if (number > lastNumber()) {
            return null;
        }
        Block block = at(Math.clamp(cursor.serial, firstSerial, endSerial - 1));
        if (block.id != cursor.blockId || block.lastNumber < number || block.number(cursor.record) > number) {
            cursor.serial = serialOf(number);
            block = at(cursor.serial);
            cursor.blockId = block.id;
            cursor.record = 0;
        }
        while (block.lastNumber(cursor.record) < number) {
            cursor.record = block.after(cursor.record);
        }
        return block;
    }

    /** Of the first block that reaches this number, which is at most {@link #lastNumber}. */
    private long serialOf(long number) {
        long low = firstSerial;
        for (long high = endSerial - 1; low < high; ) {
            long middle = (low + high) >>> 1;
            if (at(middle).lastNumber < number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The cost of the blocks that have this number or higher ones. */
    long bytesFrom(long number) {
        return isEmpty() || number > lastNumber() ? 0 : endPosition - at(serialOf(number)).position;
    }

    /** Lowers {@link #awaitedFrom}. @return the cost of the blocks that were not awaited before */
    long await(long number) {
        long added = number < awaitedFrom ? bytesFrom(number) - bytesFrom(awaitedFrom) : 0;
        awaitedFrom = Math.min(awaitedFrom, number);
        return added;
    }

    /** The first broadcast that is not before the message with this number; {@link #NONE} beyond the last message. */
    long firstBroadcastFrom(long number) {
        if (number > lastNumber()) {
            return NONE;
        }
        Block block = at(serialOf(number));
        long next = block.nextBroadcast;
        for (int record = 0; ; record = block.after(record)) {
            long end = block.lastNumber(record) + 1;
            if (block.isRun(record)) {
                next = block.broadcastOf(record, Math.clamp(number, block.number(record), end));
            }
            if (number < end) {
                return next;
            }
        }
    }
}
