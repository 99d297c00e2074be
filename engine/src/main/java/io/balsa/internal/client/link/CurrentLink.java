package io.balsa.internal.client.link;

import io.balsa.api.Reason;
import io.balsa.spi.ClientTransport;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A client loop's view of whichever of the {@link ClientLinks} it uses, and how long it waits for that link. {@link #connect} only selects one.
 * Loop thread.
 */
public abstract class CurrentLink implements ClientTransport {
    private static final long NOT_UP = -1;
    private static final int MAX_WATCHES = 8;

    private @Nullable Link link;
    /** Of the link, when it was first found up. */
    private long generation = NOT_UP;

    private boolean wasPortClosed;

    /** The owner of the links. */
    protected abstract ClientLinks links();

    /** Null before the first and after the last use. */
    public final @Nullable Link link() {
        return link;
    }

    /** @param address null for none */
    protected final void select(@Nullable String address) {
        if (link != null) {
            link.release();
        }
        link = address == null ? null : links().acquire(address);
        generation = NOT_UP;
        wasPortClosed = link != null && link.isPortClosed();
    }

    /** Whether the node's process seems to have ended since it was selected. A hint from before would keep it from being tried at all. */
    public final boolean hasNodeDied() {
        boolean isClosed = link != null && link.isPortClosed();
        wasPortClosed &= isClosed;
        return isClosed && !wasPortClosed;
    }

    /** The link to that address, if changing to it costs only a hello. */
    public @Nullable Link readyLink(String address) {
        return links().findReady(address);
    }

    /** Whether the node has owed an answer for half a keep-alive interval. */
    public final boolean isOverdue() {
        return link != null && link.silence.isOverdue();
    }

    /** Whether this client may ask a follower about the present silence. A few are enough for all groups on a link. */
    public final boolean takeWatch() {
        return link != null && link.silence.watches++ < MAX_WATCHES;
    }

    /** The silent node has lost its lead, so the other groups on the link need not wait for their timeout. */
    public final void onReplaced() {
        if (link != null) {
            link.markDown();
        }
    }

    /** How long a link may take to come up once the node has answered. @param limitNs of the back-off */
    public final long handshakeTimeoutNs(long limitNs) {
        return withBackoff(links().times.connectNs * LinkTimes.HANDSHAKE_FACTOR, limitNs);
    }

    /** How long the answer to the first frame after a pause may take, however short the answer timeout is. */
    public final long firstAnswerNs() {
        return link == null ? 0 : link.silence.firstAnswerNs();
    }

    /** A timeout, lengthened up to the limit if nodes have been slow lately. */
    public long withBackoff(long ns, long limitNs) {
        return ns;
    }

    /** The client gives up a node that has not welcomed it in time. */
    public void onSetupTimeout() {}

    /** The client gives up the leader of that term for its silence. */
    public void onLeaderTimeout(long term) {}

    public void onLeaderAnswered(long term) {}

    /** Sends the last frame of a connection, which gets no answer. */
    public void leave(Consumer<ClientTransport> goodbye) {
        if (isSameConnection() && link != null) {
            goodbye.accept(link.transport());
        }
    }

    /** The addresses of all links, for the log. */
    @Override
    public final String triedAddresses() {
        return links().toString();
    }

    @Override
    public final boolean isConnected() {
        if (link == null || !link.transport().isConnected()) {
            return false;
        }
        generation = generation == NOT_UP ? link.generation() : generation;
        return generation == link.generation();
    }

    @Override
    public boolean monitorsLink() {
        return link != null && link.transport().monitorsLink();
    }

    @Override
    public final boolean isHandshaking() {
        return link != null && link.transport().isHandshaking();
    }

    @Override
    public final @Nullable Reason refusal() {
        if (link != null && link.refusal() instanceof Reason own) {
            return own;
        }
        // A client that a full leader has refused is usually with another member, which only sends it back.
        Reason other = links().refusal();
        return other == Reason.TOO_MANY_CLIENTS || link == null || !link.isUp() ? other : null;
    }

    @Override
    public final boolean hasRoom() {
        return isSameConnection() && link != null && link.transport().hasRoom();
    }

    @Override
    public final boolean send(DirectBuffer frame, int offset, int length) {
        return isSameConnection() && link != null && link.send(frame, offset, length);
    }

    private boolean isSameConnection() {
        return link != null && generation == link.generation();
    }

    @Override
    public final int maxFrameLength() {
        return links().maxFrameLength();
    }
}
