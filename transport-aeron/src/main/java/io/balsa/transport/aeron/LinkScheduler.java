package io.balsa.transport.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.driver.Configuration;
import io.aeron.protocol.DataHeaderFlyweight;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Does the embedded driver's work for established links between clients and nodes, and visits a link only after a datagram, a send or its timer.
 * Aeron's agents, which visit all their streams in every turn, keep the members' links and those that are opening or closing.
 *
 * <p>A visit sends the heartbeat and the status message that Aeron has due. So each end answers the other's keep-alive, and a link runs at the
 * pace of the end that needs more: one with a shorter liveness timeout, a driver with threads, or an earlier release. The first keep-alive after
 * one's own is taken for its answer, and gets none: over a round trip longer than Aeron's heartbeat interval, the exchange would never end. If
 * it was a question after all, the other end repeats it. Loop thread only.
 */
final class LinkScheduler {
    private static final long HEARTBEAT_NS = Configuration.PUBLICATION_HEARTBEAT_TIMEOUT_NS;
    /** Only a heartbeat reveals that the last datagram was lost, so three follow it. */
    private static final long TAIL_NS = 3 * HEARTBEAT_NS;
    /** A heartbeat and a status message that arrive within this time are one keep-alive. */
    private static final long PAIR_NS = HEARTBEAT_NS / 2;
    /** A NAT may forget a UDP mapping after 30 s. */
    private static final long MAX_KEEP_ALIVE_NS = 10_000_000_000L;
    /** The keep-alive intervals of links differ by up to this part, so that they do not stay in one burst. */
    private static final int JITTER_DIVISOR = 16;

    /** By the session and stream id of either direction. */
    private final Long2ObjectHashMap<Link> byStream = new Long2ObjectHashMap<>();

    private final ArrayDeque<Link> active = new ArrayDeque<>();
    /** All links of a client; none on a node, which wakes for its own timers. */
    private final List<Link> ofClient = new ArrayList<>();

    private final DriverStreams streams;
    private final Offload offload;
    private final TurnClock clock;
    private final TimerWheel timers;
    private final ErrorLog log;
    private final long livenessNs;
    private final boolean isNode;
    private long visits;

    LinkScheduler(
            DriverStreams streams, Offload offload, TurnClock clock, long livenessNs, boolean isNode, ErrorLog log) {
        this.streams = streams;
        this.offload = offload;
        this.clock = clock;
        this.livenessNs = livenessNs;
        this.isNode = isNode;
        this.log = log;
        timers = new TimerWheel(clock.nanoTime());
    }

    /**
     * Takes a link over from Aeron's agents.
     *
     * @param listener runs when data arrives, and when the link is released; must not call Aeron
     * @return null if the link is not established
     */
    @Nullable
    Link adopt(Image image, ExclusivePublication publication, Runnable listener) {
        DriverStreams.Pair pair = isOpen(image, publication) ? streams.find(image, publication) : null;
        if (pair == null || pair.silenceNs(clock.nanoTime()) >= livenessNs) {
            return null;
        }
        Link link = new Link(pair, image, publication, listener);
        // Clients at different addresses of a node may have the same session id.
        if (byStream.containsKey(link.inKey) || byStream.containsKey(link.outKey)) {
            return null;
        }
        streams.remove(pair);
        byStream.put(link.inKey, link);
        byStream.put(link.outKey, link);
        if (!isNode) {
            ofClient.add(link);
        }
        link.activate();
        return link;
    }

    private static boolean isOpen(Image image, ExclusivePublication publication) {
        return publication.isConnected() && !image.isClosed() && !image.isEndOfStream();
    }

    @Nullable
    Link find(int sessionId, int streamId) {
        return streamId == Channels.PEER_STREAM ? null : byStream.get(Hashing.compoundKey(sessionId, streamId));
    }

    /** Visits the links that have work or a due timer. @return how many */
    int visit() {
        long nowNs = clock.nanoTime();
        timers.fire(nowNs);
        int count = active.size();
        for (int i = 0; i < count; i++) {
            Link link = active.removeFirst();
            link.isActive = false;
            try {
                link.visit(nowNs);
            } catch (RuntimeException e) {
                link.fail(e);
            }
        }
        visits += count;
        return count;
    }

    private long firstTimerNs(long latestNs) {
        long firstNs = latestNs;
        for (int i = 0; i < ofClient.size(); i++) {
            firstNs = ofClient.get(i).earlierOf(firstNs);
        }
        return firstNs;
    }

    /** Whether the driver has no work before a datagram arrives or a timer of these links fires. */
    boolean isIdle() {
        return active.isEmpty() && streams.size() == 0;
    }

    /** For tests. */
    long visits() {
        return visits;
    }

    /** For tests. */
    int visitsPerAgentTurn() {
        return streams.size();
    }

    void releaseAll() {
        new ArrayList<>(byStream.values()).forEach(Link::release);
    }

    final class Link extends TimerWheel.Timer {
        private final DriverStreams.Pair pair;
        private final Image image;
        private final ExclusivePublication publication;
        private final Runnable listener;
        private final long inKey;
        private final long outKey;
        private final long keepAliveNs;
        private long sentAtNs = clock.nanoTime() - HEARTBEAT_NS;
        private long dataAtNs = clock.nanoTime();
        private long nakAtNs = clock.nanoTime() - HEARTBEAT_NS;
        /** When received data was last waiting to be read. */
        private long unreadAtNs = clock.nanoTime();

        /** When the last keep-alive began to arrive. */
        private long heardAtNs = clock.nanoTime() - PAIR_NS;

        private boolean isAnswer;
        private boolean expectsAnswer;
        private boolean isActive;
        private boolean isReleased;

        private Link(DriverStreams.Pair pair, Image image, ExclusivePublication publication, Runnable listener) {
            this.pair = pair;
            this.image = image;
            this.publication = publication;
            this.listener = listener;
            inKey = Hashing.compoundKey(image.sessionId(), pair.in().streamId());
            outKey = Hashing.compoundKey(publication.sessionId(), publication.streamId());
            // The node asks first, so that the answers of its clients arrive in batches.
            long ofClientNs = Math.min(livenessNs / 2, MAX_KEEP_ALIVE_NS);
            long ns = isNode ? ofClientNs / 8 * 7 : ofClientNs;
            keepAliveNs = ns - ThreadLocalRandom.current().nextLong(ns / JITTER_DIVISOR);
        }

        void activate() {
            if (!isActive) {
                isActive = true;
                active.addLast(this);
            }
        }

        @Override
        void onDue() {
            activate();
        }

        void onPacket(boolean hasData) {
            if (hasData) {
                unreadAtNs = clock.nanoTime();
                activate();
                listener.run();
            } else {
                onKeepAlive();
            }
        }

        /** A heartbeat or a status message arrives. */
        void onKeepAlive() {
            long nowNs = clock.nanoTime();
            if (nowNs - heardAtNs >= PAIR_NS) {
                heardAtNs = nowNs;
                isAnswer = expectsAnswer && nowNs - sentAtNs < keepAliveNs / 4 * 3;
                expectsAnswer = false;
            }
            activate();
        }

        /** Aeron ignores a repeated NAK until a visit has ended the linger of its retransmission. */
        void onNak() {
            nakAtNs = clock.nanoTime();
            dataAtNs = nakAtNs;
            activate();
            // The owner replaces a stream that is stuck; see NarrowPaths.
            listener.run();
        }

        /** Sends what was published, as far as one system call takes it. @return the bytes */
        int transmit() {
            dataAtNs = clock.nanoTime();
            activate();
            try {
                return send(dataAtNs);
            } catch (RuntimeException e) {
                fail(e);
                return 0;
            }
        }

        private int send(long nowNs) {
            int bytes = pair.send(nowNs) + offload.advanceSenders();
            sentAtNs = bytes > 0 ? nowNs : sentAtNs;
            expectsAnswer |= bytes > 0;
            return bytes;
        }

        private void visit(long nowNs) {
            if (isReleased) {
                return;
            }
            long silenceNs = pair.silenceNs(nowNs);
            if (silenceNs >= livenessNs || !isOpen(image, publication)) {
                release();
                return;
            }
            boolean hasMore = false;
            if (!isOnlyAnswered(nowNs)) {
                expectsAnswer |= pair.sendFeedback(nowNs) > 0;
                hasMore = send(nowNs) > DataHeaderFlyweight.HEADER_LENGTH;
            }
            if (pair.updateLimit()) {
                hasMore |= pair.updateLimit();
            }
            hasMore |= !publication.isConnected();
            if (hasMore || image.position() < pair.highestPosition() || nowNs - nakAtNs < HEARTBEAT_NS) {
                activate();
            }
            long restNs = sentAtNs - dataAtNs < TAIL_NS ? 0 : untilKeepAliveNs(silenceNs);
            long firesAtNs = timers.set(this, nowNs + Math.max(restNs, sentAtNs + HEARTBEAT_NS - nowNs));
            if (!isNode) {
                clock.allowSleepUntil(firstTimerNs(firesAtNs));
            }
        }

        /** Whether an answer has just arrived on a link without data to send, repair or acknowledge. */
        private boolean isOnlyAnswered(long nowNs) {
            unreadAtNs = image.position() < pair.highestPosition() ? nowNs : unreadAtNs;
            return isAnswer
                    && nowNs - heardAtNs < PAIR_NS
                    && sentAtNs - dataAtNs >= TAIL_NS
                    && nowNs - unreadAtNs >= TAIL_NS
                    && pair.sentPosition() == publication.position();
        }

        /** An answer gets half an interval to arrive. After that the keep-alive is repeated as often as Aeron allows. */
        private long untilKeepAliveNs(long silenceNs) {
            return (silenceNs < keepAliveNs ? keepAliveNs : keepAliveNs / 2 * 3) - silenceNs;
        }

        private void fail(RuntimeException failure) {
            log.onError(failure);
            release();
        }

        boolean isReleased() {
            return isReleased;
        }

        /** Returns the link to Aeron's agents. Only they can time out, reject or close its streams. */
        void release() {
            if (!isReleased) {
                isReleased = true;
                timers.cancel(this);
                ofClient.remove(this);
                byStream.remove(inKey);
                byStream.remove(outKey);
                streams.add(pair);
                listener.run();
            }
        }
    }
}
