package io.balsa.internal.host.server;

import io.balsa.spi.Transport;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The groups that wait for room on the link to another host, in the order in which it refused them. Without that order the room goes to the
 * groups that have just had an answer, and a few wait for seconds. While groups wait, no long append overtakes them. Shard thread.
 */
final class LinkQueues<T> {
    /** Heartbeats and single commands are no longer than this. */
    private static final int SHORT_FRAME_BYTES = 1024;

    /** Only those in which groups wait, or have in this round. */
    private final List<LinkQueue> queues = new ArrayList<>();

    private final Transport transport;
    private final HostLinks hosts;

    /** The replica whose turn {@link #next} has begun. */
    private @Nullable T served;

    private int lastServed;

    private final class LinkQueue {
        final int host;
        final SequencedSet<T> waiting = new LinkedHashSet<>();

        /** Whether the link has refused a frame in this round. */
        boolean isFull;

        /** Whether the served replica has left this queue, and has sent nothing on its link since. */
        boolean keepsPlace;

        /** When the receiver's window was last seen with room. Frames that overtake may keep it full, so no group waits long for that. */
        long openAtNs = hosts.nowNs();

        LinkQueue(int host) {
            this.host = host;
        }

        boolean hasRoom() {
            if (isFull) {
                return false;
            }
            boolean isOpen = transport.bulkRoomTo(host) > 0;
            openAtNs = isOpen ? hosts.nowNs() : openAtNs;
            return isOpen || hosts.nowNs() - openAtNs >= hosts.heartbeatIntervalNs();
        }
    }

    LinkQueues(Transport transport, HostLinks hosts) {
        this.transport = transport;
        this.hosts = hosts;
    }

    /** Whether an append of that length may go to the link now. */
    boolean admits(int host, int length) {
        LinkQueue queue = length > SHORT_FRAME_BYTES ? find(host) : null;
        return queue == null || queue.waiting.isEmpty() || queue.keepsPlace || (served != null && queue.hasRoom());
    }

    void onSent(int host) {
        LinkQueue queue = served == null ? null : find(host);
        if (queue != null) {
            queue.keepsPlace = false;
        }
    }

    /** A frame was not admitted, or the link had no room for it. @return whether the replica waits now, which it does for a host that is up */
    boolean onRefused(int host, T replica) {
        if (!hosts.onRefused(host)) {
            return false;
        }
        LinkQueue queue = find(host);
        if (queue == null) {
            queue = new LinkQueue(host);
            queues.add(queue);
        }
        queue.isFull = true;
        if (queue.keepsPlace) {
            queue.waiting.addFirst(replica);
        } else {
            queue.waiting.add(replica);
        }
        return true;
    }

    /** The links may have room again. @return whether any group waits */
    boolean beginRound() {
        for (int i = queues.size() - 1; i >= 0; i--) {
            LinkQueue queue = queues.get(i);
            queue.isFull = false;
            if (queue.waiting.isEmpty() || !hosts.isUp(queue.host)) {
                queues.remove(i);
            }
        }
        return !queues.isEmpty();
    }

    /** The first replica at a link with room, or null. The links alternate. The caller gives it a turn, and then calls {@link #afterTurn}. */
    @Nullable
    T next() {
        for (int left = queues.size(); left > 0 && served == null; left--) {
            lastServed = (lastServed + 1) % queues.size();
            LinkQueue queue = queues.get(lastServed);
            if (!queue.waiting.isEmpty() && queue.hasRoom()) {
                served = queue.waiting.getFirst();
            }
        }
        // One turn sends to all members, so it needs no second one for another link with room.
        for (int i = 0; served != null && i < queues.size(); i++) {
            LinkQueue queue = queues.get(i);
            queue.keepsPlace = queue.hasRoom() && queue.waiting.remove(served);
        }
        return served;
    }

    /** @return whether the turn was of use: false if the replica is still first at a full link */
    boolean afterTurn() {
        boolean isStuck = false;
        for (int i = 0; i < queues.size(); i++) {
            isStuck |= queues.get(i).keepsPlace && queues.get(i).isFull;
            queues.get(i).keepsPlace = false;
        }
        served = null;
        return !isStuck;
    }

    private @Nullable LinkQueue find(int host) {
        for (int i = 0; i < queues.size(); i++) {
            if (queues.get(i).host == host) {
                return queues.get(i);
            }
        }
        return null;
    }
}
