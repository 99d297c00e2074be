package io.balsa.internal.runtime;

import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.codec.SnapshotRequestEncoder;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A transport whose incoming links have a bandwidth and a delay, and may disturb the frames of snapshots. */
public final class DistantTransport extends ForwardingTransport {
    public long delayMs;
    /** Of each link. */
    public double bytesPerMs = Double.MAX_VALUE;
    /** The probability of each of loss, duplication and reordering. */
    public double faultRate;
    /** Requests for more are cut to this. */
    public int longestRequest = Integer.MAX_VALUE;

    /** The longest time for which a frame has waited behind others. */
    public double longestQueueMs;
    /** Of snapshots, that were sent to this node. */
    public long chunkBytes;

    private final TreeMap<Long, List<byte[]>> due = new TreeMap<>();
    private final Map<Integer, Double> freeAtMs = new TreeMap<>();
    private final ReceivedFrame received = new ReceivedFrame();
    private final SplittableRandom random = new SplittableRandom(1);
    private final LongSupplier clockMs;

    public DistantTransport(Transport inner, LongSupplier clockMs) {
        super(inner);
        this.clockMs = clockMs;
    }

    @Override
    public int poll(TransportHandler handler, int limit) {
        int work = inner.poll(
                new TransportHandler() {
                    @Override
                    public void onPeerFrame(DirectBuffer frame, int offset, int length) {
                        byte[] copy = new byte[length];
                        frame.getBytes(offset, copy);
                        enqueue(copy);
                    }

                    @Override
                    public void onClientFrame(long clientLink, DirectBuffer frame, int offset, int length) {
                        handler.onClientFrame(clientLink, frame, offset, length);
                    }

                    @Override
                    public void onClientGone(long clientLink) {
                        handler.onClientGone(clientLink);
                    }
                },
                limit);
        while (!due.isEmpty() && due.firstKey() <= clockMs.getAsLong()) {
            for (byte[] frame : due.pollFirstEntry().getValue()) {
                handler.onPeerFrame(new UnsafeBuffer(frame), 0, frame.length);
                work++;
            }
        }
        return work;
    }

    private void enqueue(byte[] frame) {
        UnsafeBuffer buffer = new UnsafeBuffer(frame);
        received.wrap(buffer, 0, frame.length);
        boolean isChunk = received.template() == SnapshotChunkDecoder.TEMPLATE_ID;
        boolean isRequest = received.template() == SnapshotRequestDecoder.TEMPLATE_ID;
        if (isRequest) {
            int at = Envelope.LENGTH + SnapshotRequestEncoder.countEncodingOffset();
            buffer.putInt(at, Math.min(longestRequest, buffer.getInt(at)));
        }
        chunkBytes += isChunk ? frame.length : 0;
        double nowMs = (double) clockMs.getAsLong();
        double startMs = Math.max(nowMs, freeAtMs.getOrDefault(received.sender(), nowMs));
        double endMs = startMs + frame.length / bytesPerMs;
        freeAtMs.put(received.sender(), endMs);
        longestQueueMs = Math.max(longestQueueMs, startMs - nowMs);
        long atMs = (long) Math.floor(endMs) + delayMs;
        double fault = isChunk || isRequest ? random.nextDouble() / faultRate : Double.MAX_VALUE;
        if (fault >= 2) {
            deliver(frame, atMs);
        }
        if (fault >= 1 && fault < 3) {
            deliver(frame, atMs + 1 + random.nextLong(3 * delayMs));
        }
    }

    private void deliver(byte[] frame, long atMs) {
        due.computeIfAbsent(atMs, _ -> new ArrayList<>()).add(frame);
    }
}
