package io.balsa.transport.aeron;

import io.balsa.transport.aeron.StreamGate.Setup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;

/**
 * Holds the setup frames of new clients until the node has time for them, so that a crowd is served a few at a time. A waiting client costs no
 * buffers, and the timeout of its handshake has not begun.
 *
 * <p>Clients repeat their frame every 100 ms, and the latest frame of a kind is served first. In order of arrival, a long queue would open only
 * links whose clients are about to give up. Receiver thread only.
 */
final class SetupQueue {
    /** A client that has not repeated its frame for so long has given up. */
    static final long STALE_NS = 300_000_000;

    /** In the order of service. */
    private enum Kind {
        AFTER_HANDSHAKE,
        DIAL,
        PLAIN_TEXT,
        SPARE
    }

    private record Entry(Setup setup, long atNs, Supplier<StreamGate.Verdict> opener) {}

    private static final List<Kind> KINDS = List.of(Kind.values());

    private final List<LinkedHashMap<Long, Entry>> byKind = new ArrayList<>();
    private final OpeningStreams opening;
    private final int capacity;
    private boolean isEmpty = true;
    private boolean hasDialWaited;
    private long dialWaitedAtNs;

    /** Beyond {@code capacity} frames of a kind, the oldest is dropped. */
    SetupQueue(OpeningStreams opening, int capacity) {
        this.opening = opening;
        this.capacity = capacity;
        KINDS.forEach(_ -> byKind.add(new LinkedHashMap<>()));
    }

    /**
     * @param hasSession whether it is a data stream whose handshake has succeeded
     * @param opener admits or rejects the stream, now or in a later {@link #serve}
     */
    void add(Setup setup, boolean hasSession, long nowNs, Supplier<StreamGate.Verdict> opener) {
        // Under prefer, a client whose data stream overtook its dial would conclude that the node has no TLS.
        boolean isFallback = !hasSession && setup.initialTermId() == Channels.TLS_DATA_MARK;
        if (isFallback && hasDialWaited && nowNs - dialWaitedAtNs <= STALE_NS) {
            return;
        }
        byKind.forEach(entries -> entries.remove(setup.key()));
        LinkedHashMap<Long, Entry> entries = byKind.get(KINDS.indexOf(kindOf(setup, hasSession)));
        entries.put(setup.key(), new Entry(setup, nowNs, opener));
        if (entries.size() > capacity) {
            entries.pollFirstEntry();
        }
        isEmpty = false;
        serve(nowNs);
        if (setup.streamId() == Channels.CLIENT_DIAL_STREAM && entries.containsKey(setup.key())) {
            onDialWaits(nowNs);
        }
    }

    private static Kind kindOf(Setup setup, boolean hasSession) {
        if (hasSession) {
            return Kind.AFTER_HANDSHAKE;
        }
        if (setup.isSpare()) {
            return Kind.SPARE;
        }
        return setup.streamId() == Channels.CLIENT_DIAL_STREAM ? Kind.DIAL : Kind.PLAIN_TEXT;
    }

    private void onDialWaits(long nowNs) {
        hasDialWaited = true;
        dialWaitedAtNs = nowNs;
    }

    /** Opens as many streams as the node has time for. */
    void serve(long nowNs) {
        if (isEmpty) {
            return;
        }
        boolean isDrained = true;
        for (int i = 0; i < KINDS.size(); i++) {
            LinkedHashMap<Long, Entry> entries = byKind.get(i);
            while (!entries.isEmpty() && hasTimeFor(KINDS.get(i), nowNs)) {
                open(entries.pollLastEntry().getValue(), nowNs);
            }
            isDrained &= entries.isEmpty();
        }
        isEmpty = isDrained;
    }

    private boolean hasTimeFor(Kind kind, long nowNs) {
        int streams = opening.count(nowNs);
        return switch (kind) {
            case AFTER_HANDSHAKE, PLAIN_TEXT -> streams < opening.max;
            case DIAL -> streams + opening.tlsTasks.size() < opening.max;
            case SPARE -> streams + opening.tlsTasks.size() < Math.ceilDiv(opening.max, StreamGate.SPARE_DIVISOR);
        };
    }

    private void open(Entry entry, long nowNs) {
        if (nowNs - entry.atNs() > STALE_NS) {
            return;
        }
        // First, because a driver with threads may finish the stream at once.
        opening.add(entry.setup(), nowNs);
        StreamGate.Verdict verdict = entry.opener().get();
        if (!verdict.isAdmitted()) {
            opening.remove(entry.setup());
        }
        if (verdict.rejection() == Rejection.BUSY) {
            onDialWaits(nowNs);
        }
    }
}
