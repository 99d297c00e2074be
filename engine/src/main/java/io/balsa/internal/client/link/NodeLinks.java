package io.balsa.internal.client.link;

import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.spi.ClientTransport;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The links of a client of nodes, which has them to itself: the one in use, and a spare to each other voter. Loop thread. */
public final class NodeLinks extends CurrentLink implements Link.Receiver {
    private final ClientLinks links;
    private final OtherNodes others;
    private final boolean keepsSpares;
    private final long clientId;
    private @Nullable FrameHandler handler;
    private long nowNs;
    private long answerNs;

    /** An unused link on which an unwanted frame has arrived in this turn. */
    private @Nullable Link talking;
    /** For which the links were last arranged; null if that is due. */
    private @Nullable List<String> arrangedFor;

    private boolean opensSpares;

    /** The client's dealings with the nodes of its unused links. */
    public interface OtherNodes {
        /** @return false if the client wants nothing from that node */
        boolean onFrameOfOtherNode(Link from, DirectBuffer frame, int offset, int length);

        void sayGoodbye(ClientTransport link);
    }

    public NodeLinks(
            ClientTransport transport, LinkTimes times, boolean keepsSpares, long clientId, OtherNodes others) {
        links = new ClientLinks(LinkSource.of(transport), times, this);
        this.keepsSpares = keepsSpares;
        this.clientId = clientId;
        this.others = others;
    }

    @Override
    protected ClientLinks links() {
        return links;
    }

    @Override
    public void connect(String address) {
        select(address);
        arrangedFor = null;
    }

    /** Before {@link #poll}. @param answerTimeoutNs how long a node may be silent */
    public void beginTurn(long turnNs, long answerTimeoutNs) {
        nowNs = turnNs;
        answerNs = answerTimeoutNs;
    }

    @Override
    public int poll(FrameHandler to, int limit) {
        handler = to;
        int work = links.poll(nowNs, answerNs, limit);
        if (talking != null) {
            // A node that was abandoned for its silence would go on sending the session's messages.
            others.sayGoodbye(talking.transport());
            talking = null;
        }
        return work;
    }

    @Override
    public void onFrame(Link from, DirectBuffer frame, int offset, int length) {
        if (from != link()) {
            talking = others.onFrameOfOtherNode(from, frame, offset, length) ? talking : from;
        } else if (handler != null) {
            handler.onFrame(frame, offset, length);
        }
    }

    @Override
    public void onProgress(Link from) {
        if (from == link() && handler != null) {
            handler.onProgress();
        }
    }

    /**
     * In each turn in which the client has a node that serves it. Closes the links that the search has left behind, and keeps those to voters.
     *
     * @param voters the same list until they change
     * @param wasServed whether a call has been answered. Spare links must not delay the first one
     * @param own the address of the present node among the members, which the client may have reached by another
     */
    @SuppressWarnings("ReferenceEquality")
    public void onSettled(List<String> voters, boolean wasServed, @Nullable String own) {
        if (voters == arrangedFor && wasServed == opensSpares) {
            return;
        }
        arrangedFor = voters;
        opensSpares = wasServed;
        links.retain(address -> keepsSpares && voters.contains(address));
        for (String address : voters) {
            if (keepsSpares && opensSpares && !address.equals(own)) {
                links.addSpare(address, clientId);
            }
        }
    }

    @Override
    public void leave(Consumer<ClientTransport> goodbye) {
        super.leave(goodbye);
        if (link() instanceof Link left) {
            left.silence.end();
        }
    }

    public long idleNs() {
        return links.idleNs();
    }

    @Override
    public int flush() {
        return links.flush();
    }

    @Override
    public boolean await(long ns) {
        return links.await(ns);
    }

    @Override
    public void wake() {
        links.wake();
    }

    @Override
    public void close() {
        ClosingSteps ending = new ClosingSteps();
        links.close(ending);
        ending.done();
    }
}
