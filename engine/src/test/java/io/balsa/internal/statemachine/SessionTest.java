package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SessionTest {
    private final Session session = new Session(5, 1000, 100);
    private final ResultBuffer result = new ResultBuffer(5000);

    private void keep(long number, int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) number);
        result.reset().putBytes(bytes, 0, length);
        session.keep(number, 10 * number, 3, result);
    }

    private static void requireKept(Session session, long number, int length) {
        assertThat(session.isNew(number)).isFalse();
        assertThat(session.isKept(number)).isTrue();
        assertThat(session.indexOf(number)).isEqualTo(10 * number);
        assertThat(session.termOf(number)).isEqualTo(3);
        ResultBuffer recalled = new ResultBuffer(5000);
        session.putResult(number, recalled);
        assertThat(recalled.length()).isEqualTo(length);
        assertThat(length == 0 || recalled.bytes().getByte(length - 1) == (byte) number)
                .isTrue();
    }

    private static ByteBuffer bytes(Session session) {
        ByteBuffer bytes = ByteBuffer.allocate((int) session.length()).order(ByteOrder.LITTLE_ENDIAN);
        session.write(bytes);
        assertThat(bytes.hasRemaining()).isFalse();
        return bytes.flip();
    }

    private static Session read(ByteBuffer bytes) {
        return Session.read(bytes.getLong(), bytes);
    }

    private static Sessions open(long... ids) {
        Sessions sessions = new Sessions();
        for (long id : ids) {
            sessions.open(id, 1000, 100);
        }
        return sessions;
    }

    private static Session find(@Nullable Sessions sessions, long id) {
        return Objects.requireNonNull(Objects.requireNonNull(sessions).find(id));
    }

    /** An earlier release reads them as long as nothing was sent. */
    @Test
    void asBytesSessionsHoldHowManyMessagesWereSentAndNothingWhereNoneWas() {
        Sessions sessions = open(2, 3, 4);
        byte[] withoutMessages = sessions.toBytes();
        find(sessions, 2).messages(1);
        find(sessions, 4).messages(7);
        byte[] bytes = sessions.toBytes();
        assertThat(bytes).hasSize(withoutMessages.length + 5 * Long.BYTES).startsWith(withoutMessages);
        assertThat(LongStream.of(2, 3, 4).map(id -> find(Sessions.of(bytes), id).messages()))
                .containsExactly(1L, 0L, 7L);
        assertThat(find(Sessions.of(withoutMessages), 4).messages()).isZero();
        for (int length = withoutMessages.length + 1; length < bytes.length; length++) {
            boolean isWhole = (length - withoutMessages.length) % (2 * Long.BYTES) == Long.BYTES;
            assertThat(Sessions.of(Arrays.copyOf(bytes, length)) != null).isEqualTo(isWhole);
        }
    }

    /** Beside a map that remembers everything. */
    @Test
    void resultsAreKeptUntilTheClientHasThemInWhateverOrderTheyCome() {
        Random random = new Random(3);
        TreeMap<Long, Integer> kept = new TreeMap<>();
        long highest = 0;
        long lowest = 1;
        for (int i = 0; i < 20_000; i++) {
            long number = Math.max(lowest, highest + random.nextInt(12) - 5);
            assertThat(session.isNew(number)).isEqualTo(!kept.containsKey(number));
            if (!kept.containsKey(number)) {
                int length = random.nextInt(20) == 0 ? random.nextInt(4000) : random.nextInt(40);
                keep(number, length);
                kept.put(number, length);
            }
            highest = Math.max(highest, number);
            if (random.nextInt(100) == 0) {
                session.trim();
                highest += random.nextInt(4) == 0 ? random.nextInt(5000) : 0;
            }
            if (random.nextInt(50) == 0) {
                lowest = Math.max(lowest, highest - random.nextInt(200));
                session.release(lowest);
                kept.headMap(lowest).clear();
            }
            long some = kept.isEmpty() ? 0 : kept.lastKey();
            if (some > 0) {
                requireKept(session, some, kept.getOrDefault(some, 0));
            }
            assertThat(session.resultBytes())
                    .isEqualTo(kept.values().stream().mapToLong(each -> each).sum());
        }
        Session read = read(bytes(session));
        kept.forEach((number, length) -> requireKept(read, number, length));
        assertThat(read.isNew(highest + 1)).isTrue();
        assertThat(read.isReleased(lowest - 1)).isTrue();
    }

    @Test
    void aCommandThatWasGivenUpIsNeverNewAgain() {
        for (long number : new long[] {4, 1000}) {
            session.refuse(number, 10 * number, 3);
            assertThat(session.isNew(number)).isFalse();
            assertThat(session.isKept(number)).isFalse();
            assertThat(session.isNew(number - 1)).isTrue();
        }
        Session read = read(bytes(session));
        for (Session each : List.of(session, read)) {
            assertThat(LongStream.of(4, 1000)).noneMatch(each::isNew).noneMatch(each::isKept);
        }
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }

    /** A client chooses the numbers, and every replica remembers them. */
    @Test
    void commandsWhoseNumbersLieFarApartTakeNoMemoryForThoseBetweenThem() {
        long before = allocatedBytes();
        keep(3, 40);
        keep(1 << 20, 40);
        session.refuse(1 << 19, 10 << 19, 3);
        Session read = read(bytes(session));
        assertThat(allocatedBytes() - before).isLessThan(100_000);
        for (Session each : List.of(session, read)) {
            requireKept(each, 3, 40);
            requireKept(each, 1 << 20, 40);
            assertThat(LongStream.of(2, 4, 1 << 18, (1 << 20) + 1)).allMatch(each::isNew);
            assertThat(each.isNew(1 << 19) || each.isKept(1 << 19)).isFalse();
        }
    }

    private long allocatedByBurst(long first) {
        long before = allocatedBytes();
        for (long number = first; number < first + 5000; number++) {
            keep(number, 0);
        }
        session.release(first + 5000);
        return allocatedBytes() - before;
    }

    @Test
    void slotsThatAreNotNeededAnyMoreAreGivenBackNowAndThen() {
        long growing = 5000 * 32;
        assertThat(allocatedByBurst(1)).isGreaterThan(growing);
        assertThat(allocatedByBurst(5001)).isLessThan(growing);
        session.trim();
        assertThat(allocatedByBurst(10_001)).isGreaterThan(growing);
    }

    /** Of a snapshot that was damaged, or written by something else. */
    @Test
    void bytesThatNameACommandTwiceAreNoSession() {
        keep(5, 3);
        byte[] once = bytes(session).array();
        int head = 5 * Long.BYTES;
        ByteBuffer twice =
                ByteBuffer.allocate(2 * once.length - head - Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        twice.put(once)
                .put(once, head + Integer.BYTES, once.length - head - Integer.BYTES)
                .putInt(head, 2);
        assertThat(Sessions.of(once)).isNotNull();
        assertThat(Sessions.of(twice.array())).isNull();
    }

    @Test
    void itEndsSomeTimeAfterItsLastCommand() {
        assertThat(session.endsAtMs()).isEqualTo(1100);
        session.touch(500);
        session.touch(300);
        assertThat(session.endsAtMs()).isEqualTo(1500);
    }
}
