package io.balsa.internal.statemachine;

import io.balsa.internal.statemachine.ScatteredCommands.Kept;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The results of one client's commands by their numbers, from the lowest that it may ask for again. The part of a {@link Session} that each
 * command changes, and one object with it: another one would be another miss of the cache. Loop thread.
 */
abstract sealed class KeptCommands permits Session {
    /** Instead of the length of a result: the command was not applied, and never will be. */
    static final int NEVER = -1;

    private static final int FIRST_SLOTS = 16;
    /** There are more slots only while one in so many is in use, and less again when that is one in twice as many. */
    private static final int MOST_SLOTS_FOR_ONE = 4;

    private static final int MOST_NUMBERS = 1 << 26;

    // What a slot holds.
    private static final byte NOTHING = 0;
    private static final byte GIVEN_UP = 1;
    private static final byte LONG_RESULT = 2;
    /** And n more: a result of n bytes, in the slot itself. */
    private static final byte SHORT_RESULT = 3;

    // Where the parts of a slot begin. Most results are short, and a command writes its slot and no more.
    private static final int INDEX = 0;
    private static final int TERM = 1;
    /** A short result, or the length of a long one. */
    private static final int RESULT = 2;

    private static final int STRIDE = 4;
    private static final int SHORT = (STRIDE - RESULT) * Long.BYTES;

    /** The memory of a longer result is not kept for the next one, and none where many commands are under way at a time. */
    private static final int REUSED_LENGTH = 1024;

    private static final int REUSED_SLOTS = 1 << 14;

    private static final int COMMAND_LENGTH = 3 * Long.BYTES + Integer.BYTES;
    private static final byte[] EMPTY = new byte[0];

    private long lowest = 1;
    private long highest;
    /** Of the slots that are in use. */
    private int count;

    private long resultBytes;

    // One slot for each number from lowest on. Those that are too far apart for that are scattered.
    private @Nullable ScatteredCommands scattered;
    private int mask = FIRST_SLOTS - 1;
    /** What each slot holds. {@link #release} reads this and not the slot, which has left the cache by then. */
    private byte[] contents = new byte[FIRST_SLOTS];

    private long[] slots = new long[FIRST_SLOTS * STRIDE];
    private byte[][] longResults = newResults(FIRST_SLOTS);
    private final UnsafeBuffer shortResult = new UnsafeBuffer(new byte[SHORT]);

    private static byte[][] newResults(int slots) {
        byte[][] made = new byte[slots][];
        Arrays.fill(made, EMPTY);
        return made;
    }

    long resultBytes() {
        return resultBytes;
    }

    /** Whether no more than {@code most} bytes of results are left once those before a number are released. */
    boolean fitsAfterRelease(long from, long most) {
        long bytes = resultBytes - (scattered == null ? 0 : scattered.resultBytesBefore(from));
        long end = Math.min(from, lowest + mask + 1);
        for (long number = lowest; bytes > most && number < end; number++) {
            bytes -= isInSlot(number) ? Math.max(0, length(slot(number))) : 0;
        }
        return bytes <= most;
    }

    /** The client asks for no lower number any more. */
    void release(long from) {
        if (from <= lowest) {
            return;
        }
        for (long number = lowest; count > 0 && number < from; number++) {
            if (isInSlot(number)) {
                clear(slot(number));
            }
        }
        if (scattered != null) {
            resultBytes -= scattered.release(from);
            scattered = scattered.size() == 0 ? null : scattered;
        }
        lowest = from;
        highest = Math.max(highest, from - 1);
    }

    private void clear(int slot) {
        int length = length(slot);
        resultBytes -= Math.max(0, length);
        if (length > REUSED_LENGTH || length > SHORT && mask >= REUSED_SLOTS) {
            longResults[slot] = EMPTY;
        }
        contents[slot] = NOTHING;
        count--;
    }

    private int slot(long number) {
        return (int) number & mask;
    }

    private boolean isInSlot(long number) {
        return number - lowest <= mask && contents[slot(number)] != NOTHING;
    }

    private boolean isThere(long number) {
        return isInSlot(number) || scattered != null && scattered.isThere(number);
    }

    /** One that {@link #isThere}, and is in no slot. */
    private Kept scattered(long number) {
        return Objects.requireNonNull(scattered).get(number);
    }

    private int length(long number) {
        return isInSlot(number) ? length(slot(number)) : scattered(number).length();
    }

    /** Of the result in a slot, or {@link #NEVER}. */
    private int length(int slot) {
        return switch (contents[slot]) {
            case GIVEN_UP -> NEVER;
            case LONG_RESULT -> (int) slots[slot * STRIDE + RESULT];
            default -> contents[slot] - SHORT_RESULT;
        };
    }

    /** Whether nothing is known of a command, so that it is to be applied. */
    boolean isNew(long number) {
        return number > highest || number >= lowest && !isThere(number);
    }

    /** Whether the result of a command, which is not new, is known. */
    boolean isKept(long number) {
        return number >= lowest && length(number) != NEVER;
    }

    /** Whether a command is one of the first {@code most} that the client may ask for. */
    boolean isAmong(int most, long number) {
        return number - lowest < most;
    }

    /** Whether the client said that it asks no more. */
    boolean isReleased(long number) {
        return number < lowest;
    }

    long indexOf(long number) {
        return isInSlot(number)
                ? slots[slot(number) * STRIDE + INDEX]
                : scattered(number).index();
    }

    long termOf(long number) {
        return isInSlot(number)
                ? slots[slot(number) * STRIDE + TERM]
                : scattered(number).term();
    }

    /** Writes the result of a command that is kept. */
    void putResult(long number, ResultBuffer into) {
        into.putBytes(resultOf(number), 0, length(number));
    }

    /** The result of a command that is kept, from the beginning on. */
    private byte[] resultOf(long number) {
        return isInSlot(number)
                ? bytesOf(slot(number))
                : Objects.requireNonNull(scattered(number).result());
    }

    /** The result in a slot, from the beginning on. */
    private byte[] bytesOf(int slot) {
        if (contents[slot] == LONG_RESULT) {
            return longResults[slot];
        }
        shortResult.putLong(0, slots[slot * STRIDE + RESULT]);
        shortResult.putLong(Long.BYTES, slots[slot * STRIDE + RESULT + 1]);
        return shortResult.byteArray();
    }

    /** Remembers the result of a new command. */
    void keep(long number, long index, long term, ResultBuffer result) {
        keep(number, index, term, result.bytes(), result.length());
    }

    private void keep(long number, long index, long term, DirectBuffer result, int length) {
        resultBytes += length;
        if (number - lowest > mask && !growTo(number)) {
            byte[] copy = new byte[length];
            result.getBytes(0, copy);
            scatter(number).put(number, new Kept(index, term, copy));
            return;
        }
        int slot = claim(number, index, term);
        if (length <= SHORT) {
            contents[slot] = (byte) (SHORT_RESULT + length);
            DirectBuffer words = result;
            // What lies behind a result is kept with it and never read, which costs less than to copy its bytes.
            if (result.capacity() < SHORT) {
                shortResult.putBytes(0, result, 0, length);
                words = shortResult;
            }
            slots[slot * STRIDE + RESULT] = words.getLong(0);
            slots[slot * STRIDE + RESULT + 1] = words.getLong(Long.BYTES);
            return;
        }
        contents[slot] = LONG_RESULT;
        slots[slot * STRIDE + RESULT] = length;
        if (longResults[slot].length < length) {
            longResults[slot] = new byte[length];
        }
        result.getBytes(0, longResults[slot], 0, length);
    }

    /** A new command is never to be applied. */
    void refuse(long number, long index, long term) {
        if (number - lowest > mask && !growTo(number)) {
            scatter(number).put(number, new Kept(index, term, null));
            return;
        }
        contents[claim(number, index, term)] = GIVEN_UP;
    }

    private ScatteredCommands scatter(long number) {
        highest = Math.max(highest, number);
        ScatteredCommands others = scattered == null ? new ScatteredCommands() : scattered;
        scattered = others;
        return others;
    }

    /** Takes the slot of a command. */
    private int claim(long number, long index, long term) {
        int slot = slot(number);
        slots[slot * STRIDE + INDEX] = index;
        slots[slot * STRIDE + TERM] = term;
        highest = Math.max(highest, number);
        count++;
        return slot;
    }

    /** Makes slots up to a number, where enough of them are in use. @return whether there is one for it now */
    private boolean growTo(long number) {
        while (number - lowest > mask && (long) count * MOST_SLOTS_FOR_ONE > mask) {
            resize(2 * (mask + 1));
        }
        return number - lowest <= mask;
    }

    /** Gives back slots that the client needed earlier. Now and then. */
    void trim() {
        if (mask >= FIRST_SLOTS && 2L * count * MOST_SLOTS_FOR_ONE <= mask) {
            int fewer = Math.max(FIRST_SLOTS, BitUtil.findNextPositivePowerOfTwo(2 * count));
            scatterFrom(lowest + fewer);
            resize(fewer);
        }
    }

    private void scatterFrom(long first) {
        for (long number = first; number <= lowest + mask; number++) {
            if (isInSlot(number)) {
                int slot = slot(number);
                int length = length(slot);
                byte[] result = length == NEVER ? null : Arrays.copyOf(bytesOf(slot), length);
                scatter(number).put(number, new Kept(indexOf(number), termOf(number), result));
                clear(slot);
                resultBytes += Math.max(0, length);
            }
        }
    }

    private void resize(int slotsNow) {
        byte[] contentsBefore = contents;
        long[] slotsBefore = slots;
        byte[][] longBefore = longResults;
        int maskBefore = mask;
        mask = slotsNow - 1;
        contents = new byte[slotsNow];
        slots = new long[slotsNow * STRIDE];
        longResults = newResults(slotsNow);
        long end = lowest + Math.min(maskBefore, mask);
        for (long number = lowest; number <= end; number++) {
            int from = (int) number & maskBefore;
            int to = slot(number);
            contents[to] = contentsBefore[from];
            System.arraycopy(slotsBefore, from * STRIDE, slots, to * STRIDE, STRIDE);
            longResults[to] = longBefore[from];
        }
    }

    /** Bytes that {@link #write} takes. */
    long length() {
        return 2 * Long.BYTES + Integer.BYTES + (long) commands() * COMMAND_LENGTH + resultBytes;
    }

    private int commands() {
        return count + (scattered == null ? 0 : scattered.size());
    }

    /** In the order of the numbers, so that all replicas write the same. */
    void write(ByteBuffer into) {
        into.putLong(lowest).putLong(highest).putInt(commands());
        long end = Math.min(highest, lowest + mask);
        for (long number = lowest; number <= end; number++) {
            if (isThere(number)) {
                writeCommand(number, into);
            }
        }
        if (scattered != null) {
            scattered.from(end + 1).forEach(number -> writeCommand(number, into));
        }
    }

    private void writeCommand(long number, ByteBuffer into) {
        int length = length(number);
        into.putLong(number).putLong(indexOf(number)).putLong(termOf(number)).putInt(length);
        if (length > 0) {
            into.put(resultOf(number), 0, length);
        }
    }

    /**
     * Reads what {@link #write} wrote, before anything else is done.
     *
     * @throws java.nio.BufferUnderflowException when these bytes are no commands; so does an {@link IllegalArgumentException} say
     */
    final void readCommands(ByteBuffer from) {
        lowest = from.getLong();
        long highestThen = from.getLong();
        int commands = from.getInt();
        for (int i = 0; i < commands; i++) {
            readCommand(from);
        }
        highest = highestThen;
    }

    private void readCommand(ByteBuffer from) {
        long number = from.getLong();
        long index = from.getLong();
        long term = from.getLong();
        int length = from.getInt();
        if (length < NEVER
                || length > from.remaining()
                || number <= highest
                || number < lowest
                || number - lowest > MOST_NUMBERS) {
            throw new IllegalArgumentException("command " + number + " with a result of " + length + " bytes");
        }
        if (length == NEVER) {
            refuse(number, index, term);
        } else {
            byte[] result = new byte[length];
            from.get(result);
            keep(number, index, term, new UnsafeBuffer(result), length);
        }
    }
}
