package io.balsa.redis;

import io.balsa.api.NodeStatus;
import io.balsa.api.Reason;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.Topology.Place;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Roster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends clients to another node when this one goes: it closes, or is removed from its cluster. They hear MOVED, which clients of Redis
 * clusters follow by themselves. What is under way is still answered. A node that leads hands over first: a client that is sent away asks
 * any node who leads, and may not ask again for seconds. Any thread.
 */
final class Redirection {
    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final Replicated replicated;
    private final Supplier<Roster> roster;
    private volatile boolean closing;
    private volatile boolean ended;
    private volatile @Nullable Need need;
    private volatile long lastNs;
    private volatile @Nullable Target target;

    /** @param address null when nobody else is there */
    private record Target(@Nullable String address, long atNs) {}

    /** Whether clients still need this node. */
    private record Need(boolean isNeeded, long atNs) {}

    Redirection(Replicated replicated, Supplier<Roster> roster) {
        this.replicated = replicated;
        this.roster = roster;
    }

    /** Goes once through what sends a client away. Else the JVM loads and links it while all clients wait. */
    void rehearse() {
        isNeeded();
        ErrorText.moved(KeySlot.of(new byte[1], 0, 1), String.valueOf(address()));
    }

    /** The node closes. */
    void begin() {
        if (!closing) {
            lastNs = System.nanoTime();
            closing = true;
        }
    }

    /** The node has closed, whatever it said last. */
    void end() {
        ended = true;
    }

    /** When a client was last sent away, or when the node began to close if that was later. */
    long lastNs() {
        return lastNs;
    }

    /** Whether clients should go. */
    boolean isOn() {
        return ended || (closing || replicated.isLeaving()) && !isNeeded();
    }

    private boolean isNeeded() {
        long nowNs = System.nanoTime();
        Need known = need;
        if (known == null || nowNs - known.atNs > FRESH_NS) {
            NodeStatus status = replicated.status();
            boolean leads = status.leaderId() == status.nodeId();
            // A leader that closes is needed until the next one is known.
            known = new Need(leads || status.leaderId() == 0 && !replicated.isLeaving(), nowNs);
            need = known;
        }
        return known.isNeeded;
    }

    /** Where to, as host:port; null when nobody else is there. */
    @Nullable
    String address() {
        long nowNs = System.nanoTime();
        Target known = target;
        if (known == null || nowNs - known.atNs > FRESH_NS) {
            List<Place> others = new Topology(replicated.status(), roster.get()).others();
            known = new Target(others.isEmpty() ? null : others.getFirst().address(), nowNs);
            target = known;
        }
        return known.address;
    }

    /** What a command with a key is answered instead of being carried out; null when it is carried out. */
    @Nullable
    String answer(CommandSpec spec, Arguments words) {
        if (spec.keys() == Keys.NONE || !isOn()) {
            return null;
        }
        int key = spec.keys().firstOf(words);
        if (key == 0) {
            return null;
        }
        String address = address();
        if (address == null) {
            return null;
        }
        lastNs = System.nanoTime();
        return ErrorText.moved(KeySlot.of(words.bytes(), words.offset(key), words.length(key)), address);
    }

    /** For a command that certainly was not applied, or a query that was not answered. */
    String notApplied(Reason reason, boolean write) {
        String address = reason == Reason.CLOSED ? address() : null;
        if (address == null) {
            return ErrorText.notApplied(reason, write);
        }
        lastNs = System.nanoTime();
        // One node serves all slots, so any of them tells the truth.
        return ErrorText.moved(0, address);
    }
}
