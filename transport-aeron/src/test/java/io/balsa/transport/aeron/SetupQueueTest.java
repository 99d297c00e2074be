package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.transport.aeron.StreamGate.Setup;
import io.balsa.transport.aeron.StreamGate.Verdict;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SetupQueueTest {
    private static final int CAPACITY = 1000;

    private final OpeningStreams opening = new OpeningStreams(1);
    private final SetupQueue queue = new SetupQueue(opening, CAPACITY);
    private final List<Setup> opened = new ArrayList<>();
    private long nowNs;

    @Test
    void eachClientIsOpenedOnceHoweverOftenItAsks() {
        add(plain(-1));
        for (int i = 0; i < 3 * CAPACITY; i++) {
            add(plain(i % CAPACITY));
        }
        finishAll();
        assertThat(opened).hasSize(1 + CAPACITY).doesNotHaveDuplicates();
    }

    @Test
    void begunLinksComeFirstAndSpareLinksLast() {
        add(plain(0));
        queue.add(tlsData(1), true, nowNs, () -> admit(tlsData(1)));
        add(dial(2, true));
        add(dial(3, false));
        add(dial(4, true));
        add(dial(2, false));
        finishAll();
        assertThat(opened).extracting(Setup::sessionId).containsExactly(0, 1, 2, 3, 4);
    }

    @Test
    void onlyHandshakesWaitForTheTlsWorker() {
        opening.tlsTasks.add(() -> {});
        add(dial(0, false));
        add(plain(1));
        finishAll();
        assertThat(opened).containsExactly(plain(1));

        opening.tlsTasks.clear();
        finishAll();
        assertThat(opened).endsWith(dial(0, false));
    }

    @Test
    void aStreamThatNeverOpensAndAClientThatHasLeftDelayNoOther() {
        add(plain(0));
        add(plain(1));
        nowNs += OpeningStreams.TIMEOUT_NS + 1;
        queue.serve(nowNs);
        add(plain(2));
        assertThat(opened).containsExactly(plain(0), plain(2));
    }

    @Test
    void theFallbackToPlainTextDoesNotOvertakeAWaitingDial() {
        opening.tlsTasks.add(() -> {});
        add(dial(0, false));
        add(tlsData(1));
        assertThat(opened).isEmpty();

        nowNs += SetupQueue.STALE_NS + 1;
        add(tlsData(1));
        assertThat(opened).containsExactly(tlsData(1));
    }

    private void finishAll() {
        int before;
        do {
            before = opened.size();
            opening.remove(opened.getLast());
            queue.serve(nowNs);
            assertThat(opened.size() - before).isLessThanOrEqualTo(opening.max);
        } while (opened.size() > before);
    }

    private void add(Setup setup) {
        queue.add(setup, false, nowNs, () -> admit(setup));
    }

    private Verdict admit(Setup setup) {
        opened.add(setup);
        return Verdict.ADMIT;
    }

    private static Setup plain(int id) {
        return setup(Channels.CLIENT_STREAM, id, 0, false);
    }

    private static Setup tlsData(int id) {
        return setup(Channels.CLIENT_STREAM, id, Channels.TLS_DATA_MARK, false);
    }

    private static Setup dial(int id, boolean isSpare) {
        return setup(Channels.CLIENT_DIAL_STREAM, id, Channels.HANDSHAKE_MARK, isSpare);
    }

    private static Setup setup(int stream, int id, int mark, boolean isSpare) {
        return new Setup(
                stream,
                id,
                mark,
                Channels.HANDSHAKE_TERM_LENGTH,
                true,
                isSpare,
                false,
                InetAddress.getLoopbackAddress());
    }
}
