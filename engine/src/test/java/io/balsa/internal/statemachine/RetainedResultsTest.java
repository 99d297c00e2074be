package io.balsa.internal.statemachine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.internal.client.LengthPrefixed;
import io.balsa.internal.wire.ResultBlock;
import java.io.ByteArrayInputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Against a map with an entry for each command. */
class RetainedResultsTest {
    private static final long TERM = 3;
    private static final long INDEX_OF_ZERO = 1000;

    private final BlockPool pool = new BlockPool();
    private final RetainedResults results = new RetainedResults(pool);
    /** Empty for a command that is never to be applied. */
    private final TreeMap<Long, Optional<String>> model = new TreeMap<>();

    private long lowest = 1;
    private long highest;

    private void keep(long first, List<String> values) {
        UnsafeBuffer bytes = LengthPrefixed.of(values);
        ResultBlock block = new ResultBlock().prefixed(bytes, 0, bytes.capacity(), values.size());
        results.keep(first, block.at(INDEX_OF_ZERO + first, TERM, false));
        bytes.setMemory(0, bytes.capacity(), (byte) -1);
        for (int i = 0; i < values.size(); i++) {
            model.put(first + i, Optional.of(values.get(i)));
        }
        highest = Math.max(highest, first + values.size() - 1);
    }

    private void refuse(long number) {
        results.refuse(number, INDEX_OF_ZERO + number, TERM);
        model.put(number, Optional.empty());
        highest = Math.max(highest, number);
    }

    private void release(long from) {
        results.release(from);
        lowest = Math.max(lowest, from);
        highest = Math.max(highest, from - 1);
        model.headMap(lowest).clear();
    }

    /** @return whether the commands are new */
    private boolean check(RetainedResults actual, long first, int count) {
        Map<Long, Optional<String>> known = model.subMap(first, first + count);
        boolean areNew = first >= lowest && known.isEmpty();
        boolean areKept = known.size() == count && known.values().stream().allMatch(Optional::isPresent);
        assertThat(actual.areNew(first, count)).isEqualTo(areNew);
        assertThat(actual.areKept(first, count)).isEqualTo(areKept);
        assertThat(actual.isReleased(first)).isEqualTo(first < lowest);
        if (areKept) {
            List<String> recalled = new ArrayList<>();
            while (recalled.size() < count) {
                recalled.addAll(LogFixture.describe(actual.recall(first + recalled.size(), new ResultBlock())));
            }
            assertThat(recalled.subList(0, count))
                    .isEqualTo(known.entrySet().stream()
                            .map(each -> (INDEX_OF_ZERO + each.getKey()) + "/3 "
                                    + each.getValue().orElseThrow())
                            .toList());
        }
        return areNew;
    }

    private long modelBytes() {
        return model.values().stream()
                .mapToLong(value -> value.orElse("").length())
                .sum();
    }

    /** The layout of every release: it knows no blocks. */
    private byte[] modelSnapshot() {
        ByteBuffer bytes = ByteBuffer.allocate(20 + 28 * model.size() + (int) modelBytes());
        bytes.order(LITTLE_ENDIAN).putLong(lowest).putLong(highest).putInt(model.size());
        model.forEach((number, value) -> bytes.putLong(number)
                .putLong(INDEX_OF_ZERO + number)
                .putLong(TERM)
                .putInt(value.map(String::length).orElse(-1))
                .put(value.orElse("").getBytes(UTF_8)));
        return bytes.array();
    }

    private static byte[] snapshot(RetainedResults of) {
        return Sections.bytesOf(of::write);
    }

    private RetainedResults restored() {
        RetainedResults read = new RetainedResults(pool);
        read.read(new SectionInput(new ByteArrayInputStream(snapshot(results))));
        return read;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 30})
    void resultsAreKeptUntilTheClientHasThemInWhateverOrderAndBlocksTheyCome(int longestBlock) {
        Random random = new Random(longestBlock);
        for (int step = 1; step <= 8_000; step++) {
            long first = Math.max(1, highest + random.nextInt(-6 * longestBlock, 4 * longestBlock));
            int count = 1 + random.nextInt(longestBlock);
            if (check(results, first, count)) {
                add(first, count, random);
            }
            if (random.nextInt(50) == 0) {
                release(highest + 3 - random.nextInt(20 * longestBlock));
                results.trim();
                assertThat(results.resultBytes()).isGreaterThanOrEqualTo(modelBytes());
            }
            if (step % 200 == 0) {
                checkSnapshot();
            }
        }
        release(highest + 1);
        assertThat(results.resultBytes()).isZero();
    }

    private void add(long first, int count, Random random) {
        if (random.nextInt(10) == 0) {
            refuse(first);
            return;
        }
        keep(
                first,
                LongStream.range(first, first + count)
                        .mapToObj(number -> (number + ",").repeat(random.nextInt(random.nextInt(200) == 0 ? 9000 : 4)))
                        .toList());
    }

    private void checkSnapshot() {
        assertThat(ByteBuffer.wrap(snapshot(results))).isEqualTo(ByteBuffer.wrap(modelSnapshot()));
        RetainedResults read = restored();
        assertThat(ByteBuffer.wrap(snapshot(read))).isEqualTo(ByteBuffer.wrap(modelSnapshot()));
        assertThat(read.resultBytes()).isEqualTo(modelBytes());
        for (long number = Math.max(1, lowest - 2); number <= highest + 2; number += 2) {
            check(read, number, 3);
        }
    }

    @Test
    void aBlockCountsUntilItsLastResultIsReleased() {
        keep(4, List.of("ddd", "eee"));
        keep(1, List.of("a", "b", "c"));
        assertThat(results.resultBytes()).isEqualTo(9);
        assertThat(results.fitsAfterRelease(3, 8)).isFalse();
        assertThat(results.fitsAfterRelease(4, 6)).isTrue();
        assertThat(results.fitsAfterRelease(5, 5)).isFalse();
        assertThat(results.fitsAfterRelease(6, 0)).isTrue();

        release(5);

        assertThat(results.resultBytes()).isEqualTo(6);
        assertThat(results.areKept(4, 2)).isFalse();
        assertThat(results.areKept(5, 1)).isTrue();
    }

    @Test
    void aCommandThatWasGivenUpIsNeverNewAgain() {
        refuse(1000);
        refuse(4);
        for (RetainedResults each : List.of(results, restored())) {
            assertThat(LongStream.of(4, 1000)).noneMatch(number -> each.areNew(number, 1) || each.areKept(number, 1));
            assertThat(each.areNew(5, 995)).isTrue();
            assertThat(each.areNew(5, 996)).isFalse();
        }
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }

    /** A client chooses the numbers, and every replica remembers them. */
    @Test
    void commandsWhoseNumbersLieFarApartTakeNoMemoryForThoseBetweenThem() {
        // Loads the classes that the measured part needs.
        keep(3, List.of("a"));
        refuse(2);
        checkSnapshot();
        long before = allocatedBytes();
        keep(1 << 20, List.of("b"));
        refuse(1 << 19);
        RetainedResults read = restored();
        assertThat(allocatedBytes() - before).isLessThan(100_000);
        for (RetainedResults each : List.of(results, read)) {
            LongStream.of(1, 3, 4, 1 << 18, 1 << 19, 1 << 20, (1 << 20) + 1).forEach(number -> check(each, number, 1));
        }
    }

    private long allocatedByBurst(long first) {
        ResultBlock block = new ResultBlock().single(new UnsafeBuffer(new byte[8]), 0, 8);
        long before = allocatedBytes();
        for (long number = first; number < first + 8192; number++) {
            results.keep(number, block);
        }
        results.release(first + 8192);
        return allocatedBytes() - before;
    }

    @Test
    void blocksAreUsedAgainAndSpareSlotsAreGivenBackNowAndThen() {
        long slots = 8192 * Integer.BYTES;
        assertThat(allocatedByBurst(1)).isGreaterThan(10 * slots);
        assertThat(allocatedByBurst(10_000)).isLessThan(slots);
        results.trim();
        assertThat(allocatedByBurst(20_000)).isBetween(slots, 10 * slots);
    }
}
