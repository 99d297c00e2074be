package io.balsa.internal.statemachine;

import io.balsa.internal.wire.Guards;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.spi.ArrayCost;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The results of one session's commands by their numbers, from the lowest that its client may ask for again. They are kept in the blocks in which
 * they were made. Where blocks end differs between replicas, so nothing replicated depends on it: a snapshot lists single commands. Nor does it depend on
 * which results a replica has {@linkplain #dropResults dropped}. Loop thread.
 */
final class RetainedResults {
    /** In a snapshot, instead of the length of a result: the command was not applied, and never will be. */
    private static final int NEVER = RetainedBlock.NEVER;

    private static final int MOST_NUMBERS = 1 << 26;
    private static final int FIRST_SLOTS = 4;

    private final BlockPool pool;

    /** From {@link #head} to before {@link #tail}, in the order of their numbers. */
    private @Nullable RetainedBlock[] blocks = new RetainedBlock[FIRST_SLOTS];

    private int head;
    private int tail;

    /** Blocks that came after one with higher numbers, as retries do. */
    private @Nullable TreeMap<Long, RetainedBlock> late;

    private long lowest = 1;
    private long highest;
    private long resultBytes;
    private long heapBytes;

    // Of the newest block, to estimate the results to come.
    private int newestLength;
    private int newestCount = 1;

    RetainedResults(BlockPool pool) {
        this.pool = pool;
    }

    /** Of the blocks that are held. */
    long resultBytes() {
        return resultBytes;
    }

    /** Whether no more than {@code most} bytes of results are left once those before a number are released. */
    boolean fitsAfterRelease(long from, long most) {
        long bytes = resultBytes;
        for (int i = head; i < tail && bytes > most && at(i).end() <= from; i++) {
            bytes -= at(i).resultBytes();
        }
        if (late != null) {
            for (RetainedBlock block : late.headMap(from).values()) {
                bytes -= block.end() <= from ? block.resultBytes() : 0;
            }
        }
        return bytes <= most;
    }

    /** Estimates the heap that is taken once the results before {@code from} are released, and the commands up to {@code last} applied. */
    long expectedHeapBytes(long from, long last) {
        long bytes =
                heapBytes + Math.max(0, last - Math.max(highest, from - 1)) * ArrayCost.of(newestLength) / newestCount;
        for (int i = head; i < tail && at(i).end() <= from; i++) {
            bytes -= BlockPool.heapBytes(at(i));
        }
        return bytes;
    }

    private void addHeap(int change) {
        heapBytes += change;
        pool.addRetained(change);
    }

    /** Takes these results out of the total, before they are left to the garbage collector. */
    void discard() {
        pool.addRetained(-heapBytes);
        heapBytes = 0;
    }

    /** Frees the results of a state that a snapshot is about to replace. */
    void clear() {
        discard();
        blocks = new RetainedBlock[FIRST_SLOTS];
        head = 0;
        tail = 0;
        late = null;
        resultBytes = 0;
    }

    /** The client asks for no lower number any more. */
    void release(long from) {
        if (from <= lowest) {
            return;
        }
        lowest = from;
        highest = Math.max(highest, from - 1);
        while (head < tail && at(head).end() <= from) {
            drop(at(head));
            blocks[head++] = null;
        }
        while (late != null
                && Objects.requireNonNull(late.firstEntry()).getValue().end() <= from) {
            drop(Objects.requireNonNull(late.pollFirstEntry()).getValue());
            late = late.isEmpty() ? null : late;
        }
    }

    private void drop(RetainedBlock block) {
        count(block, -1);
        pool.give(block);
    }

    /** Adds a block to the sums, or takes it out of them. */
    private void count(RetainedBlock block, int sign) {
        resultBytes += sign * block.resultBytes();
        addHeap(sign * BlockPool.heapBytes(block));
    }

    /** Whether nothing is known of any of these commands, so that they are to be applied. */
    boolean areNew(long first, int count) {
        if (first > highest) {
            return true;
        }
        RetainedBlock nearest = floor(first + count - 1);
        return first >= lowest && (nearest == null || nearest.end() <= first);
    }

    /** Whether the results of all these commands are known. */
    boolean areKept(long first, int count) {
        long number = first;
        while (number < first + count) {
            RetainedBlock block = floor(number);
            if (number < lowest || block == null || block.end() <= number || block.length == NEVER) {
                return false;
            }
            number = block.end();
        }
        return true;
    }

    /** Whether these commands were applied up to a rejection, and no further. */
    boolean areKeptUpToRejection(long first, int count) {
        long number = first;
        while (number < first + count && areKept(number, 1)) {
            number++;
        }
        return number > first && Guards.endsWithRejection(recall(number - 1, new ResultBlock()));
    }

    /** Shows results from a number on, which {@link #areKept}: at least one, and more as far as its block goes. */
    ResultBlock recall(long number, ResultBlock view) {
        return Objects.requireNonNull(floor(number)).from(number, view);
    }

    /** Whether a command is one of the first {@code most} that the client may ask for. */
    boolean isAmong(int most, long number) {
        return number - lowest < most;
    }

    /** Whether the client said that it asks no more. */
    boolean isReleased(long number) {
        return number < lowest;
    }

    /** The block that begins at the highest number up to this one. */
    private @Nullable RetainedBlock floor(long number) {
        int low = head;
        int high = tail;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (at(middle).first <= number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        RetainedBlock inOrder = low == head ? null : at(low - 1);
        Map.Entry<Long, RetainedBlock> other = late == null ? null : late.floorEntry(number);
        return other != null && (inOrder == null || other.getKey() > inOrder.first) ? other.getValue() : inOrder;
    }

    private RetainedBlock at(int slot) {
        return Objects.requireNonNull(blocks[slot]);
    }

    /** Remembers the results of new commands, from that number on. */
    void keep(long first, ResultBlock results) {
        RetainedBlock block = pool.take(results.length());
        block.bytes.putBytes(0, results.buffer(), results.offset(), results.length());
        block.length = results.length();
        add(block, first, results.count(), results.index(), results.term());
    }

    /** A new command is never to be applied. */
    void refuse(long number, long index, long term) {
        RetainedBlock block = pool.take(0);
        block.length = NEVER;
        add(block, number, 1, index, term);
    }

    private void add(RetainedBlock block, long first, int count, long index, long term) {
        add(block.at(first, count, index, term));
    }

    private void add(RetainedBlock block) {
        long first = block.first;
        count(block, 1);
        newestLength = block.resultBytes();
        newestCount = block.count;
        highest = Math.max(highest, block.end() - 1);
        if (head < tail && at(tail - 1).first > first) {
            late = late == null ? new TreeMap<>() : late;
            late.put(first, block);
            return;
        }
        if (tail == blocks.length) {
            moveTo(2 * (tail - head) > blocks.length ? new RetainedBlock[2 * blocks.length] : blocks);
        }
        blocks[tail++] = block;
    }

    private void moveTo(@Nullable RetainedBlock[] slots) {
        int used = tail - head;
        System.arraycopy(blocks, head, slots, 0, used);
        Arrays.fill(slots, used, slots.length, null);
        blocks = slots;
        head = 0;
        tail = used;
    }

    long heapBytes() {
        return heapBytes;
    }

    /** The heap of the blocks that {@link #dropResults} can shrink. */
    long droppableBytes() {
        long bytes = 0;
        for (int i = head; i < tail; i++) {
            bytes += at(i).droppableBytes();
        }
        return late == null
                ? bytes
                : bytes
                        + late.values().stream()
                                .mapToLong(RetainedBlock::droppableBytes)
                                .sum();
    }

    /** Drops long results until the pool retains at most that much. The oldest go first, because their caller most likely has them. */
    void dropResults(long untilRetained) {
        int to = head;
        int from = head;
        for (; from < tail && pool.retainedBytes() > untilRetained; from++) {
            RetainedBlock previous = to > head ? at(to - 1) : null;
            RetainedBlock rest = withoutLongResults(at(from), previous);
            if (rest != previous) {
                blocks[to++] = rest;
            }
        }
        System.arraycopy(blocks, from, blocks, to, tail - from);
        Arrays.fill(blocks, tail - (from - to), tail, null);
        tail -= from - to;
        if (late != null) {
            late.replaceAll(
                    (_, block) -> pool.retainedBytes() > untilRetained ? withoutLongResults(block, null) : block);
        }
    }

    /** @return the block that has its commands from now on, which may be the previous one */
    private RetainedBlock withoutLongResults(RetainedBlock block, @Nullable RetainedBlock previous) {
        if (block.droppableBytes() == 0) {
            return block;
        }
        boolean joins = previous != null && previous.canPack(block);
        RetainedBlock packed = previous != null && joins ? previous : RetainedBlock.packedAt(block);
        count(block, -1);
        count(packed, joins ? -1 : 0);
        pool.onDropped(packed.pack(block));
        count(packed, 1);
        return packed;
    }

    /** Gives back slots that the client needed earlier. Now and then. */
    void trim() {
        int enough = Math.max(FIRST_SLOTS, 2 * (tail - head));
        if (blocks.length > 2 * enough) {
            moveTo(new RetainedBlock[enough]);
        }
    }

    private List<RetainedBlock> inOrder() {
        List<RetainedBlock> all = new ArrayList<>(tail - head);
        for (int i = head; i < tail; i++) {
            all.add(at(i));
        }
        if (late != null) {
            all.addAll(late.values());
            all.sort(Comparator.comparingLong(block -> block.first));
        }
        return all;
    }

    private int commands(List<RetainedBlock> all) {
        return all.stream()
                .mapToInt(block -> (int) (block.end() - Math.max(block.first, lowest)))
                .sum();
    }

    /** In the order of the numbers, so that all replicas write the same. */
    void write(SectionOutput into) {
        List<RetainedBlock> all = inOrder();
        long from = lowest;
        into.putLong(lowest).putLong(highest).putInt(commands(all));
        for (RetainedBlock block : all) {
            block.isLent = true;
        }
        if (!all.isEmpty()) {
            into.put(out -> {
                for (RetainedBlock block : all) {
                    block.writeTo(out, Math.max(block.first, from));
                }
            });
        }
    }

    /**
     * Reads what {@link #write} wrote, before anything else is done.
     *
     * @throws java.nio.BufferUnderflowException when these bytes are no commands; so does an {@link IllegalArgumentException} say
     */
    void read(SectionInput from) {
        lowest = from.getLong();
        long highestThen = from.getLong();
        int commands = from.getInt();
        Run run = new Run();
        for (int i = 0; i < commands; i++) {
            readCommand(from, run);
            from.onResult.run();
        }
        run.end();
        highest = highestThen;
    }

    private void readCommand(SectionInput from, Run run) {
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
        highest = number;
        if (length >= 0 && length <= BlockPool.LARGEST) {
            run.add(number, index, term, from, length);
            return;
        }
        run.end();
        RetainedBlock block = pool.take(Math.max(0, length));
        from.get(block.array(), 0, Math.max(0, length));
        block.length = length;
        add(block, number, 1, index, term);
    }

    /** Joins the consecutive commands of a snapshot into blocks. A block for each short result would take many times the heap that its batch took. */
    private final class Run {
        private final ExpandableArrayBuffer results = new ExpandableArrayBuffer(0);
        private long first;
        private long firstIndex;
        private long runTerm;
        private int count;
        private int length;

        void add(long number, long index, long term, SectionInput from, int resultLength) {
            if (number != first + count || index != firstIndex + count || term != runTerm) {
                end();
            }
            if (count == 0) {
                first = number;
                firstIndex = index;
                runTerm = term;
            }
            int at = length + ResultBlock.PREFIX_LENGTH;
            results.checkLimit(at + resultLength);
            results.putInt(length, resultLength, ByteOrder.LITTLE_ENDIAN);
            from.get(results.byteArray(), at, resultLength);
            length = at + resultLength;
            count++;
            if (length > BlockPool.LARGEST) {
                end();
            }
        }

        void end() {
            if (count > 0) {
                keep(
                        first,
                        new ResultBlock().prefixed(results, 0, length, count).at(firstIndex, runTerm, false));
            }
            count = 0;
            length = 0;
        }
    }
}
