package io.balsa.internal.host.client;

import io.balsa.api.Reason;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings.Times;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.spi.Arrivals;
import io.balsa.spi.ClientTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A client's links, one for each host that it talks to, shared by all groups. A link detects the failure of its host once for all of them.
 * Loop thread, except {@link #wake}.
 */
final class ClientLinks implements Arrivals {
    private static final int FRAMES_PER_POLL = 256;

    /** A frame that takes longer to arrive delays the answers to the keep-alives of all groups. */
    private static final long SLOW_FRAME_NS = 20_000_000;
    /** Each attempt to connect gets twice the time of the one before, up to so many timeouts, because a busy host needs long for each. */
    private static final int MAX_BACKOFF = 8;
    /** A link that is up but silent for so many answer timeouts is opened again. */
    private static final int SILENT_TIMEOUTS = 8;
    /** For so long a link is kept for the next {@link StatusCall}. */
    private static final long KEEP_NS = 30_000_000_000L;

    private final List<Link> links = new ArrayList<>();
    private final Supplier<? extends ClientTransport> opener;
    private final Receiver receiver;
    private final long connectNs;
    private final long keepAliveNs;
    private final int maxFrameLength;
    /** Opened before any address is known, to learn the longest frame. The first link takes it. */
    private @Nullable ClientTransport spare;
    /** Of the links. The loop waits in the first. */
    private volatile List<ClientTransport> transports = List.of();

    @FunctionalInterface
    interface Receiver {
        void onFrame(Link link, DirectBuffer frame, int offset, int length);
    }

    final class Link implements ClientTransport.FrameHandler {
        final String address;
        final ClientTransport transport;
        /** Rises when the link breaks: the host then knows nothing of this client any more. */
        long generation;
        /** Groups that use it. */
        int users;

        final List<StatusCall<?>> calls = new ArrayList<>();
        /** Calls that were answered. As the nonce of a report, it admits a late reply to the next call, but no duplicate. */
        long answers;

        /** Rises while a slow frame arrives (Rule 31). Other traffic does not count: it would hide a replica that has hung. */
        long progress;

        private long keptUntilNs;
        private boolean isInFrame;
        private long frameBeganNs;
        private long polledAtNs;
        private boolean wasConnected;
        private long attemptBeganNs;
        private long attemptNs;
        private int backoff = 1;

        /** Whether nothing has arrived since a frame was sent, or since the link was lost or opened. */
        private boolean isUnanswered = true;
        /** How long that has lasted, as far as this client was listening. */
        private long silenceNs;

        private long probedAtNs;
        private boolean isDown;
        /** Doubles each time the link is opened again for its silence. The host stays down until a frame arrives. */
        private int silenceBackoff = 1;

        private Link(String address, ClientTransport transport, long nowNs) {
            this.address = address;
            this.transport = transport;
            this.attemptBeganNs = nowNs;
            this.polledAtNs = nowNs;
            this.probedAtNs = nowNs;
            this.keptUntilNs = nowNs;
        }

        boolean send(DirectBuffer frame, int offset, int length) {
            isUnanswered = true;
            return transport.send(frame, offset, length);
        }

        /** Whether the host has answered no group and no probe for a timeout. */
        boolean isDown() {
            return isDown;
        }

        private void onHeard() {
            isUnanswered = false;
            isDown = false;
            silenceBackoff = 1;
            silenceNs = 0;
        }

        private long withHandshake(long timeoutNs) {
            return timeoutNs * (transport.isHandshaking() ? Times.HANDSHAKE_FACTOR : 1);
        }

        private void watch(ClientLoop prober) {
            isDown |= silenceNs >= (wasConnected ? prober.answerTimeoutNs() : withHandshake(connectNs));
            // One replica that hangs must not make its host count as down.
            if (wasConnected && silenceNs >= keepAliveNs && polledAtNs - probedAtNs >= keepAliveNs) {
                probedAtNs = polledAtNs;
                prober.probe(transport);
            }
            // A damaged datagram can block a stream for good, while the transport's heartbeats keep it open.
            if (wasConnected && silenceNs / SILENT_TIMEOUTS / silenceBackoff >= prober.answerTimeoutNs()) {
                silenceBackoff = Math.min(2 * silenceBackoff, MAX_BACKOFF);
                wasConnected = false;
                generation++;
                connect(polledAtNs);
            }
        }

        private void connect(long nowNs) {
            attemptBeganNs = nowNs;
            attemptNs = backoff * connectNs;
            backoff = Math.min(2 * backoff, MAX_BACKOFF);
            transport.connect(address);
        }

        @Override
        public void onFrame(DirectBuffer frame, int offset, int length) {
            onHeard();
            isInFrame = false;
            receiver.onFrame(this, frame, offset, length);
        }

        @Override
        public void onProgress() {
            onHeard();
            if (!isInFrame) {
                isInFrame = true;
                frameBeganNs = polledAtNs;
            } else if (polledAtNs - frameBeganNs >= SLOW_FRAME_NS) {
                progress++;
            }
        }

        private int poll(long nowNs) {
            silenceNs += isUnanswered ? Math.clamp(nowNs - polledAtNs, 0, keepAliveNs) : 0;
            polledAtNs = nowNs;
            boolean isConnected = transport.isConnected();
            if (wasConnected && !isConnected) {
                generation++;
                isUnanswered = true;
                isDown = true;
            } else if (isConnected && !wasConnected) {
                silenceNs = 0;
                if (silenceBackoff == 1) {
                    onHeard();
                }
            }
            wasConnected = isConnected;
            backoff = isConnected ? 1 : backoff;
            // Also without users: no group chooses a link while it is down.
            if (!isConnected && nowNs - attemptBeganNs >= withHandshake(attemptNs)) {
                connect(nowNs);
            }
            int work = transport.poll(this, FRAMES_PER_POLL);
            calls.removeIf(call -> call.answer.isDone());
            for (int i = 0; i < calls.size(); i++) {
                keptUntilNs = nowNs + KEEP_NS;
                isUnanswered = true;
                work += calls.get(i).send(transport, nowNs) ? 1 : 0;
            }
            return work;
        }
    }

    ClientLinks(Supplier<? extends ClientTransport> opener, Times times, Receiver receiver) {
        this.opener = opener;
        this.connectNs = times.connectNs();
        this.keepAliveNs = times.keepAliveNs();
        this.receiver = receiver;
        ClientTransport first = opener.get();
        this.spare = first;
        this.maxFrameLength = first.maxFrameLength();
    }

    int maxFrameLength() {
        return maxFrameLength;
    }

    @Nullable
    Link find(String address) {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).address.equals(address)) {
                return links.get(i);
            }
        }
        return null;
    }

    /** The link to an address, opened if there is none. */
    Link to(String address, long nowNs) {
        Link known = find(address);
        if (known != null) {
            return known;
        }
        Link link = new Link(address, spare != null ? spare : opener.get(), nowNs);
        spare = null;
        links.add(link);
        onChanged();
        return link;
    }

    /** Closes the links that no group uses, unless they lead to a host. */
    void closeUnused(Predicate<String> isHost) {
        for (int i = links.size() - 1; i >= 0; i--) {
            Link link = links.get(i);
            boolean isAsked = !link.calls.isEmpty() || link.polledAtNs - link.keptUntilNs < 0;
            if (link.users == 0 && !isAsked && !isHost.test(link.address)) {
                links.remove(i);
                onChanged();
                link.transport.close();
            }
        }
    }

    private void onChanged() {
        transports = links.stream().map(link -> link.transport).toList();
    }

    int poll(long nowNs) {
        int work = 0;
        for (int i = 0; i < links.size(); i++) {
            work += links.get(i).poll(nowNs);
        }
        return work;
    }

    /** After {@link #poll}: probes silent hosts through the client of the catalogue, of which every host has a replica. */
    void watch(ClientLoop catalogue) {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).isUnanswered) {
                links.get(i).watch(catalogue);
            }
        }
    }

    /** Whether a host has no room for this client. */
    boolean isAnyFull() {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).transport.refusal() == Reason.TOO_MANY_CLIENTS) {
                return true;
            }
        }
        return false;
    }

    int flush() {
        int work = 0;
        for (int i = 0; i < links.size(); i++) {
            work += links.get(i).transport.flush();
        }
        return work;
    }

    /** Whether no link has a timer. */
    boolean isIdle() {
        for (int i = 0; i < links.size(); i++) {
            Link link = links.get(i);
            if (link.isUnanswered || !link.calls.isEmpty() || !link.transport.monitorsLink()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean await(long ns) {
        List<ClientTransport> all = transports;
        return !all.isEmpty() && all.getFirst().awaitAny(all, ns);
    }

    @Override
    public void wake() {
        List<ClientTransport> all = transports;
        if (!all.isEmpty()) {
            all.getFirst().wake();
        }
    }

    void close(ClosingSteps ending, Consumer<CompletableFuture<?>> refuse) {
        links.forEach(
                link -> ending.step("fail the requests", () -> link.calls.forEach(call -> refuse.accept(call.answer))));
        transports = List.of();
        links.forEach(link -> ending.step("close a link", link.transport::close));
        if (spare != null) {
            ending.step("close a link", spare::close);
        }
    }
}
