package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TestCertificates;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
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
            for (int next = to.next(MAX_FRAME_LENGTH); next != TlsSession.NONE; next = to.next(MAX_FRAME_LENGTH)) {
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
            assertThat(transfer(dialer, acceptor)).containsExactly(40_000, 1);
            if (round % 3 == 2) {
                add(acceptor, 2);
                assertThat(transfer(acceptor, dialer)).containsExactly(2);
            }
        }
        assertThat(dialer.end()).isNull();
        assertThat(acceptor.end()).isNull();
    }
}
