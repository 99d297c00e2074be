package io.balsa.internal.client.link;

import io.balsa.api.Reason;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.spi.Arrivals;
import io.balsa.spi.ClientTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Owns a client's links, at most one for each address. A link outlives its use, so a client that returns to a node, or turns to one to which it
 * has a spare link, pays only for a hello. Loop thread, except {@link #wake}.
 */
public final class ClientLinks implements Arrivals {
    final LinkTimes times;

    private final List<Link> links = new ArrayList<>();
    private final LinkSource source;
    private final Link.Receiver receiver;
    private final int maxFrameLength;
    /** Null until the first spare link is asked for. */
    private @Nullable SpareLinks spares;

    private volatile boolean isClosed;

    public ClientLinks(LinkSource source, LinkTimes times, Link.Receiver receiver) {
        this.source = source;
        this.times = times;
        this.receiver = receiver;
        maxFrameLength = source.first.maxFrameLength();
    }

    public int maxFrameLength() {
        return maxFrameLength;
    }

    /** The link to an address, opened if necessary. The caller {@linkplain Link#release releases} it. */
    public Link acquire(String address) {
        if (source.isExclusive()) {
            links.forEach(Link::close);
        }
        Link link = findOrAdd(address);
        if (!link.isOpen()) {
            SpareLinks.makeRoom(links, source);
        }
        link.acquire();
        return link;
    }

    /**
     * Keeps a link to that address from now on, if links share a driver. It comes up in the background.
     *
     * @param seed differs between clients
     */
    public void addSpare(String address, long seed) {
        if (source.supportsSpares()) {
            spares = spares == null ? new SpareLinks(source, times, seed) : spares;
            findOrAdd(address);
        }
    }

    private Link findOrAdd(String address) {
        Link link = find(address);
        if (link == null) {
            // With one transport, the search leaves a slow node before it answers, and the next one is as slow.
            Silence silence = source.isExclusive() && !links.isEmpty() ? links.getFirst().silence : new Silence(times);
            link = new Link(address, source, times, silence, receiver);
            links.add(link);
        }
        return link;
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

    /** The link to that address, if a hello can leave on it at once and is likely to be answered. */
    @Nullable
    Link findReady(String address) {
        Link link = source.isExclusive() ? null : find(address);
        return link != null && link.isUp() && link.state() != Link.State.DOWN ? link : null;
    }

    /** Whether a search should skip that address. Its link then connects without pauses for a while, because only that ends the skipping. */
    public boolean checkDown(String address) {
        Link link = find(address);
        if (link == null || link.state() != Link.State.DOWN) {
            return false;
        }
        link.keepConnecting();
        link.open();
        return true;
    }

    /** Closes and forgets the unused links to other addresses than those. */
    public void retain(Predicate<String> isKept) {
        for (int i = links.size() - 1; i >= 0; i--) {
            if (!links.get(i).isUsed() && !isKept.test(links.get(i).address)) {
                links.remove(i).close();
            }
        }
    }

    /**
     * @param answerNs how long a node may be silent
     * @param limit of the frames from each link
     */
    public int poll(long nowNs, long answerNs, int limit) {
        times.advance(nowNs, answerNs);
        int work = source.poll();
        for (int i = 0; i < links.size(); i++) {
            work += links.get(i).poll(limit);
        }
        if (spares != null) {
            spares.maintain(links);
        }
        return work;
    }

    /** After {@link #poll}: has a frame sent to each silent node, which it must answer. */
    public void probe(Consumer<ClientTransport> prober) {
        for (int i = 0; i < links.size(); i++) {
            links.get(i).probe(prober);
        }
    }

    /** Why any link that is needed does not come up; null if none was refused. */
    @Nullable
    Reason refusal() {
        Reason found = null;
        for (int i = 0; i < links.size() && found != Reason.TOO_MANY_CLIENTS; i++) {
            found = links.get(i).refusal() instanceof Reason refusal ? refusal : found;
        }
        return found;
    }

    public int flush() {
        return source.flush();
    }

    /** From the last poll until a link needs the next one, unless data arrives. */
    public long idleNs() {
        long ns = Long.MAX_VALUE;
        for (int i = 0; i < links.size(); i++) {
            Link link = links.get(i);
            if (link.isOpen()) {
                // A transport that does not monitor its link relies on frequent polls.
                boolean wakesLoop = source.supportsSpares() || link.transport().monitorsLink();
                ns = Math.min(ns, wakesLoop ? link.idleNs() : 0);
            } else if (spares != null) {
                ns = Math.min(ns, link.isScheduled ? Math.max(0, link.opensAtNs - times.nowNs) : 0);
            }
        }
        return ns;
    }

    @Override
    public boolean await(long ns) {
        return source.await(ns);
    }

    @Override
    public void wake() {
        if (!isClosed) {
            source.wake();
        }
    }

    public void close(ClosingSteps ending) {
        isClosed = true;
        source.owned.forEach(transport -> ending.step("close the transport", transport::close));
    }

    /** The addresses, with the numeric ones that were tried for each name. */
    @Override
    public String toString() {
        return links.stream().map(Link::toString).collect(Collectors.joining(", "));
    }
}
