package io.balsa.internal.statemachine;

import static io.balsa.internal.wire.ResultBlock.PREFIX_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.CommandStream;
import io.balsa.api.ResultNotice;
import io.balsa.internal.wire.Guards;
import io.balsa.internal.wire.ResultBlock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Commands with consecutive numbers and indexes, and their results as a {@link ResultBlock} lays them out. In a <em>packed</em> block every
 * result has its length before it, and a dropped result is only its negated length. Readers see a {@link ResultNotice} in its place. Loop thread.
 */
final class RetainedBlock {
    /** Instead of the length of a result: the command was not applied, and never will be. */
    static final int NEVER = -1;

    /** Results up to this length are never dropped, because their notice would be longer. */
    static final int SHORT_RESULT = 64;

    /** Packed blocks are joined up to so many commands, which bounds what a retry has to unpack. */
    private static final int PACKED_COMMANDS = 256;

    private static final int COMMAND_LENGTH = 3 * Long.BYTES + Integer.BYTES;
    private static final int FIRST_CAPACITY = 16;
    private static final DirectBuffer REJECTION = new UnsafeBuffer(new byte[] {CommandStream.REJECTED});

    final UnsafeBuffer bytes;

    /** In the pool. */
    @Nullable
    RetainedBlock next;

    /** Whether a snapshot refers to it. Another thread reads it then, so it must never change or be used again. */
    boolean isLent;

    long first;
    int count;

    /** As readers see the results. */
    int length;

    boolean isPacked;

    private long index;
    private long term;

    RetainedBlock(int capacity) {
        bytes = new UnsafeBuffer(new byte[capacity]);
    }

    /** An empty block that begins where the other does, for {@link #pack}. */
    static RetainedBlock packedAt(RetainedBlock other) {
        RetainedBlock packed = new RetainedBlock(FIRST_CAPACITY);
        packed.isPacked = true;
        return packed.at(other.first, 0, other.index, other.term);
    }

    RetainedBlock at(long first, int count, long index, long term) {
        this.first = first;
        this.count = count;
        this.index = index;
        this.term = term;
        return this;
    }

    long end() {
        return first + count;
    }

    int resultBytes() {
        return count == 1 ? Math.max(0, length) : length - count * PREFIX_LENGTH;
    }

    /** Shows the results from a number on. */
    ResultBlock from(long number, ResultBlock view) {
        view.at(index, term, false);
        if (isPacked) {
            view.prefixed(unpack(), 0, resultBytes() + count * PREFIX_LENGTH, count);
        } else if (count == 1) {
            view.single(bytes, 0, Math.max(0, length));
        } else {
            view.prefixed(bytes, 0, length, count);
        }
        return view.skip((int) (number - first));
    }

    private DirectBuffer unpack() {
        UnsafeBuffer results = new UnsafeBuffer(new byte[resultBytes() + count * PREFIX_LENGTH]);
        for (int i = 0, from = 0, to = 0; i < count; i++) {
            int prefix = bytes.getInt(from, LITTLE_ENDIAN);
            if (prefix < 0) {
                byte[] notice = ResultNotice.of(index + i, -prefix);
                results.putInt(to, notice.length, LITTLE_ENDIAN);
                results.putBytes(to + PREFIX_LENGTH, notice);
            } else {
                results.putBytes(to, bytes, from, PREFIX_LENGTH + prefix);
            }
            from += PREFIX_LENGTH + Math.max(0, prefix);
            to += PREFIX_LENGTH + results.getInt(to, LITTLE_ENDIAN);
        }
        return results;
    }

    /** Writes its commands from that number on, as a snapshot lists them. */
    void writeTo(OutputStream out, long firstNumber) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(COMMAND_LENGTH).order(LITTLE_ENDIAN);
        ResultBlock rest = from(firstNumber, new ResultBlock());
        ResultBlock one = new ResultBlock();
        for (long number = firstNumber; number < end(); rest.skip(1), number++) {
            one.firstOf(rest, 1, 0);
            header.clear().putLong(number).putLong(one.index()).putLong(one.term());
            out.write(header.putInt(length < 0 ? length : one.length()).array());
            out.write(Objects.requireNonNull(one.buffer().byteArray()), one.offset(), one.length());
        }
    }

    byte[] array() {
        return Objects.requireNonNull(bytes.byteArray());
    }

    /** Its heap if it has a long result and is not packed yet; else 0. */
    int droppableBytes() {
        if (isPacked) {
            return 0;
        } else if (count == 1) {
            return length > SHORT_RESULT ? BlockPool.heapBytes(this) : 0;
        }
        for (int i = 0, at = 0; i < count; i++) {
            int resultLength = bytes.getInt(at, LITTLE_ENDIAN);
            if (resultLength > SHORT_RESULT) {
                return BlockPool.heapBytes(this);
            }
            at += PREFIX_LENGTH + resultLength;
        }
        return 0;
    }

    /** Whether this block is packed, has room, and ends where the other begins. */
    boolean canPack(RetainedBlock other) {
        return isPacked
                && !isLent
                && count + other.count <= PACKED_COMMANDS
                && other.first == end()
                && other.index == index + count
                && other.term == term;
    }

    /**
     * Appends the commands of another block, without their long results. A dropped rejection loses only its cause, because it ends a guarded batch on every replica.
     *
     * @return how many results it has dropped
     */
    int pack(RetainedBlock other) {
        int at = 0;
        for (int i = 0; i < count; i++) {
            at += PREFIX_LENGTH + Math.max(0, bytes.getInt(at, LITTLE_ENDIAN));
        }
        int dropped = 0;
        ResultBlock one = new ResultBlock();
        for (ResultBlock rest = other.from(other.first, new ResultBlock()); rest.count() > 0; rest.skip(1)) {
            one.firstOf(rest, 1, 0);
            long missing = ResultNotice.lengthIn(one.index(), one.buffer(), one.offset(), one.length());
            if (missing > 0 && missing <= Integer.MAX_VALUE) {
                at = append(at, (int) -missing, one.length(), one);
            } else if (one.length() <= SHORT_RESULT || missing != ResultNotice.NONE) {
                at = append(at, one.length(), one.length(), one);
            } else if (Guards.isRejection(one.buffer(), one.offset(), one.length())) {
                at = append(at, 1, 1, one.single(REJECTION, 0, 1));
                dropped++;
            } else {
                at = append(at, -one.length(), ResultNotice.of(one.index(), one.length()).length, one);
                dropped++;
            }
        }
        return dropped;
    }

    /** @return where the next one goes */
    private int append(int at, int prefix, int seenLength, ResultBlock result) {
        int end = at + PREFIX_LENGTH + Math.max(0, prefix);
        if (end > bytes.capacity()) {
            // The pool goes by powers of two.
            bytes.wrap(Arrays.copyOf(array(), BitUtil.findNextPositivePowerOfTwo(end)));
        }
        bytes.putInt(at, prefix, LITTLE_ENDIAN);
        bytes.putBytes(at + PREFIX_LENGTH, result.buffer(), result.offset(), Math.max(0, prefix));
        int resultBytes = resultBytes() + seenLength;
        count++;
        length = count == 1 ? resultBytes : resultBytes + count * PREFIX_LENGTH;
        return end;
    }
}
