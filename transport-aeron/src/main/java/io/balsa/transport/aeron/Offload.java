package io.balsa.transport.aeron;

import io.balsa.spi.DatagramCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * What the sockets of an embedded driver share to send and receive in runs. Binding the system calls is slow, and the buffers take 1 MiB, so both
 * are prepared on another thread once the driver is busy. Until then, datagrams go one by one. Loop thread only.
 */
final class Offload {
    final DatagramCounts counts;
    final ErrorLog log;

    private final Executor threads;
    private final List<OutgoingRuns.Stream> ahead = new ArrayList<>();
    private long prepareAtDatagrams;
    private int receivedBytes;
    private volatile boolean isPossible;
    private volatile @Nullable Calls calls;

    record Calls(RunSender sender, RunReceiver receiver) {}

    Offload(boolean isEnabled, DatagramCounts counts, ErrorLog log, Executor threads) {
        this.isPossible = isEnabled && System.getProperty("os.name").equals("Linux");
        this.counts = counts;
        this.log = log;
        this.threads = threads;
        prepareAtDatagrams = isPossible ? LateBinding.BUSY : Long.MAX_VALUE;
    }

    /** Null while datagrams go one by one. */
    @Nullable
    Calls calls() {
        if (counts.sent() + counts.received() >= prepareAtDatagrams) {
            prepareAtDatagrams = Long.MAX_VALUE;
            try {
                threads.execute(this::prepare);
            } catch (OutOfMemoryError e) {
                // The operating system has no thread for now.
                prepareAtDatagrams = counts.sent() + counts.received() + LateBinding.BUSY;
            }
        }
        return calls;
    }

    /** False if there will never be {@link #calls}. */
    boolean isPossible() {
        return isPossible;
    }

    /** Any thread. */
    void prepare() {
        String obstacle;
        try {
            obstacle = UdpCalls.obstacle();
            if (obstacle == null && isPossible) {
                calls = new Calls(new RunSender(), new RunReceiver());
            }
        } catch (OutOfMemoryError | RuntimeException e) {
            obstacle = e.toString();
        }
        if (obstacle != null) {
            turnOff(obstacle);
        }
    }

    /** Returns to single datagrams for good if the calls no longer work. A seccomp filter can come late, or apply to one thread. */
    boolean turnOffIfRefused(int socket) {
        String refusal = UdpCalls.refusal(socket);
        if (refusal != null) {
            turnOff(refusal);
        }
        return refusal != null;
    }

    private void turnOff(String obstacle) {
        isPossible = false;
        calls = null;
        String line = "balsa.transport.udp.offload has no effect, and datagrams go one by one: " + obstacle;
        if (obstacle.equals(UdpCalls.REFUSED)) {
            log.caution(line);
        } else {
            log.info(line);
        }
    }

    /** A stream has sent more than Aeron knows. */
    void onAhead(OutgoingRuns.Stream stream) {
        ahead.add(stream);
    }

    /** Must follow whatever lets Aeron send, because Aeron would otherwise send the same datagrams again. @return the bytes that it has not counted */
    int advanceSenders() {
        int bytes = 0;
        while (!ahead.isEmpty()) {
            bytes += ahead.removeLast().advance();
        }
        return bytes;
    }

    /** Bytes have reached Aeron's streams without passing its poller. */
    void onReceived(int bytes) {
        receivedBytes += bytes;
    }

    int takeReceivedBytes() {
        int taken = receivedBytes;
        receivedBytes = 0;
        return taken;
    }
}
