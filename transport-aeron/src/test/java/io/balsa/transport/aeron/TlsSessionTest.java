package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TestCertificates;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLException;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsSessionTest {
    private static final int MAX_FRAME_LENGTH = 100_000;

    private TlsSession dialer;
    private TlsSession acceptor;

    @BeforeEach
    void establish(@TempDir Path directory) {
        TestCertificates authority = new TestCertificates(directory, "test");
        dialer = new TlsSession(Credentials.load(authority.member(1).config("require")), true, _ -> null);
        acceptor = new TlsSession(Credentials.load(authority.member(2).config("require")), false, _ -> null);
        for (int flight = 0; flight < 2; flight++) {
            dialer.handshake();
            move(dialer, acceptor, Integer.MAX_VALUE);
            acceptor.handshake();
            move(acceptor, dialer, Integer.MAX_VALUE);
        }
        dialer.handshake();
        assertThat(dialer.token()).isNotZero().isEqualTo(acceptor.token());
    }

    private static void move(TlsSession from, TlsSession to, int most) {
        ByteQueue records = from.recordsOut;
        int length = Math.min(most, records.size());
        to.receive(records.buffer(), records.head(), length);
        records.remove(length);
    }

    private static void add(TlsSession to, int length) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[length]);
        to.add(frame, 0, length, frame, 0, 0);
    }

    /** Moves records in pieces that ignore their edges. @return what {@code next} said, without NONE */
    private static List<Integer> transfer(TlsSession from, TlsSession to) {
        List<Integer> lengths = new ArrayList<>();
        while (from.hasOutput()) {
            from.wrap();
            move(from, to, 997);
            for (int next = to.next(new FrameLimit(MAX_FRAME_LENGTH, false));
                    next != TlsSession.NONE;
                    next = to.next(new FrameLimit(MAX_FRAME_LENGTH, false))) {
                lengths.add(next);
            }
        }
        return lengths;
    }

    @Test
    void theFramesOfATurnShareARecord() {
        for (int i = 0; i < 50; i++) {
            add(dialer, 300);
        }
        long before = acceptor.recordsRead();
        assertThat(transfer(dialer, acceptor)).hasSize(50);
        assertThat(acceptor.recordsRead() - before).isOne();
    }

    @Test
    void aFullBatchBecomesTwoRecordsWithoutBeingQueued() {
        long before = acceptor.recordsRead();
        for (int i = 0; i < 4; i++) {
            add(dialer, 31 * 1024);
            assertThat(dialer.backlog() - dialer.recordsOut.size())
                    .as("queued plain text")
                    .isZero();
        }
        assertThat(transfer(dialer, acceptor)).hasSize(4);
        assertThat(acceptor.recordsRead() - before).isEqualTo(8);
    }

    @Test
    void aBatchAllocatesOnlyWhatTheJdkNeedsForItsRecords() throws SSLException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        ByteBuffer plain = ByteBuffer.allocateDirect(15_000);
        ByteBuffer record = ByteBuffer.allocate(20_000);
        UnsafeBuffer batch = new UnsafeBuffer(plain);
        long[] excess = new long[21];
        for (int i = 0; i < excess.length; i++) {
            long start = threads.getCurrentThreadAllocatedBytes();
            dialer.engine().wrap(plain.clear(), record.clear());
            long middle = threads.getCurrentThreadAllocatedBytes();
            dialer.add(batch, 0, 0, batch, 0, batch.capacity() - Integer.BYTES);
            dialer.wrap();
            excess[i] = threads.getCurrentThreadAllocatedBytes() - middle - (middle - start);
            dialer.recordsOut.remove(dialer.recordsOut.size());
        }
        // The median, because the compiler changes what the JDK allocates. One view of the batch would exceed the
        // bound.
        Arrays.sort(excess);
        assertThat(excess[excess.length / 2]).isLessThanOrEqualTo(32);
    }

    @Test
    void framesArriveUnchangedFromEveryKindOfBuffer() {
        int capacity = 400_000;
        UnsafeBuffer direct =
                new UnsafeBuffer(ByteBuffer.allocateDirect(capacity + 9).limit(1), 9, capacity);
        List<MutableDirectBuffer> buffers = List.of(
                direct,
                new UnsafeBuffer(direct.addressOffset(), capacity),
                new UnsafeBuffer(new byte[capacity + 5], 5, capacity),
                new UnsafeBuffer(ByteBuffer.allocate(capacity + 7).position(7).slice()),
                new ExpandableArrayBuffer(capacity));
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            MutableDirectBuffer buffer = buffers.get(round % buffers.size());
            byte[] frame = new byte[round == 0 ? capacity - 3 : random.nextInt(25_000, 50_000)];
            random.nextBytes(frame);
            buffer.putBytes(3, frame);
            int head = random.nextInt(frame.length);
            add(dialer, round);
            dialer.add(buffer, 3, head, buffer, 3 + head, frame.length - head);
            buffer.setMemory(3, frame.length, (byte) 0);
            while (dialer.hasOutput()) {
                dialer.wrap();
                move(dialer, acceptor, Integer.MAX_VALUE);
            }

            assertThat(acceptor.next(new FrameLimit(capacity, false))).isEqualTo(round);
            byte[] received = new byte[acceptor.next(new FrameLimit(capacity, false))];
            acceptor.frames().getBytes(acceptor.frameOffset(), received);
            assertThat(received).isEqualTo(frame);
        }
    }

    @Test
    void aFrameThatIsTooLongIsSkipped() {
        add(dialer, MAX_FRAME_LENGTH + 1);
        add(dialer, 0);
        add(dialer, MAX_FRAME_LENGTH);
        assertThat(transfer(dialer, acceptor)).containsExactly(TlsSession.TOO_LONG, 0, MAX_FRAME_LENGTH);
    }

    @Test
    void framesPassKeyUpdatesOfEitherEndWhetherOrNotTheOtherHasAnswered() throws SSLException {
        for (int round = 0; round < 6; round++) {
            add(dialer, 40_000);
            (round % 2 == 0 ? dialer : acceptor).engine().beginHandshake();
            add(dialer, 1);
            add(dialer, 20_000);
            assertThat(transfer(dialer, acceptor)).containsExactly(40_000, 1, 20_000);
            if (round % 3 == 2) {
                add(acceptor, 2);
                assertThat(transfer(acceptor, dialer)).containsExactly(2);
            }
        }
        assertThat(dialer.end()).isNull();
        assertThat(acceptor.end()).isNull();
    }
}
