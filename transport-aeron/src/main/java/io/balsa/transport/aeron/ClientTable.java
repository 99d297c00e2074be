package io.balsa.transport.aeron;

import io.aeron.Image;
import io.balsa.internal.security.Credentials;
import io.balsa.spi.TransportHandler;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's links to its clients. Only those that are awake are polled. A link sleeps when all its data is read and the {@link LinkScheduler}
 * will report more, so with a driver that has threads none does. Loop thread only.
 */
final class ClientTable {
    /** Sleeping links with TLS are checked in turn for expired certificates, each once in this time. */
    private static final long SWEEP_NS = 250_000_000;

    /** Links are closed a few in this time, because Aeron later unmaps in one turn the buffers of all that were closed together. */
    private static final long CLOSE_EVERY_NS = 10_000_000;

    private final Long2ObjectHashMap<ClientLink> byId = new Long2ObjectHashMap<>();
    /** Oldest first. */
    private final List<ClientLink> all = new ArrayList<>();

    private final SequencedSet<ClientLink> spares = new LinkedHashSet<>();
    private final List<ClientLink> awake = new ArrayList<>();
    /** The handler learns of these in the next poll. */
    private final List<ClientLink> gone = new ArrayList<>();

    private final LinkSecurity security;
    private final ClientAdmission admission;
    private final UnreachableClients unreachable;
    private final ClientHeap heap;
    private Credentials.View view;
    private int lastPolled;
    private int lastSwept;
    private long sweptAtNs;
    private long closingSinceNs;
    private int closesLeft;
    private long lastId;
    private long visits;

    ClientTable(LinkSecurity security, ClientHeap heap) {
        this.security = security;
        this.heap = heap;
        admission = Objects.requireNonNull(security.media.admission);
        unreachable = new UnreachableClients(security.log);
        view = security.view();
        sweptAtNs = security.media.nowNs();
    }

    /** Called from inside Aeron, so it must not call Aeron. */
    void add(Image image, TlsAcceptor acceptor, Supplier<TransportHandler> handler) {
        if (!admission.tryLink(StreamGate.Setup.of(image))) {
            security.abandoned.reject(image, Rejection.TOO_MANY_CLIENTS, security.media.nowNs());
            return;
        }
        ClientLink link = new ClientLink(++lastId, image, security, acceptor, handler, this::onArrival);
        byId.put(link.id, link);
        all.add(link);
        onArrival(link);
        if (admission.isOverLimit() && !spares.isEmpty()) {
            evict(spares.getLast());
        }
        link.isSpare = admission.wasAdmittedAsSpare(link.setup);
        countSpare(link);
    }

    private void countSpare(ClientLink link) {
        if (link.isSpare != link.isCountedAsSpare) {
            link.isCountedAsSpare = link.isSpare;
            admission.setSpare(link.setup, link.isSpare);
            if (link.isSpare) {
                spares.add(link);
            } else {
                spares.remove(link);
            }
        }
    }

    private void evict(ClientLink spare) {
        unlink(spare);
        wake(spare);
    }

    /** Frees the link's place, and delivers no more of its frames, which would have no identity. Does not call Aeron. */
    private void unlink(ClientLink link) {
        link.isSpare = false;
        countSpare(link);
        admission.onUnlinked(link.setup);
        link.end(LinkEnd.CLOSED);
    }

    /** For tests. */
    int spares() {
        return spares.size();
    }

    @Nullable
    ClientLink find(long id) {
        return byId.get(id);
    }

    private void onArrival(ClientLink link) {
        link.mayHaveData = true;
        wake(link);
    }

    private void wake(ClientLink link) {
        if (!link.isAwake) {
            link.isAwake = true;
            awake.add(link);
        }
    }

    /** Links with frames get equal shares of the limit, in turn, so that a call never waits for the backlogs of other clients. @return the number of frames */
    int poll(TransportHandler handler, int limit) {
        for (int i = 0; i < gone.size(); i++) {
            handler.onClientGone(gone.get(i).id);
        }
        gone.clear();
        int frames = 0;
        for (int sharing = awake.size(); sharing > 0 && frames < limit; ) {
            int share = Math.max(1, (limit - frames) / sharing);
            sharing = 0;
            // The handler may remove links.
            for (int i = 0; i < awake.size() && frames < limit; i++) {
                lastPolled = lastPolled + 1 < awake.size() ? lastPolled + 1 : 0;
                ClientLink link = awake.get(lastPolled);
                int delivered = link.pollIfReadable(Math.min(share, limit - frames));
                frames += delivered;
                sharing += delivered == share ? 1 : 0;
                countSpare(link);
                visits++;
            }
        }
        return frames;
    }

    boolean reply(long id, DirectBuffer frame, int offset, int length) {
        ClientLink link = byId.get(id);
        if (link == null) {
            return false;
        }
        wake(link);
        return heap.reply(link, frame, offset, length);
    }

    List<String> inPlainText() {
        return all.stream()
                .filter(FrameAssembler::isPlainText)
                .map(link -> Channels.endpoint(Channels.replyAddress(link.image)))
                .toList();
    }

    /** Drops spare links, and then the newest clients, until their buffers amount to so many bytes. */
    void makeRoom(long bytes) {
        long lacking = bytes;
        List<ClientLink> inUse = all.stream().filter(link -> !link.isSpare).toList();
        while (lacking > 0 && !spares.isEmpty()) {
            lacking -= admission.bytesOf(spares.getLast().setup);
            evict(spares.getLast());
        }
        for (int i = inUse.size() - 1; i >= 0 && lacking > 0; i--) {
            ClientLink link = inUse.get(i);
            lacking -= admission.bytesOf(link.setup);
            link.end(LinkEnd.of("it is disconnected, because a new member needs the space of its buffers"));
            wake(link);
        }
    }

    void disconnect(long id) {
        ClientLink link = byId.get(id);
        if (link != null) {
            remove(link);
            security.abandoned.add(link.image);
        }
    }

    private void remove(ClientLink link) {
        link.outbound.close();
        byId.remove(link.id);
        all.remove(link);
        awake.remove(link);
        heap.remove(link);
        unlink(link);
    }

    /** Called after each turn of Aeron's client. */
    void maintain(long nowNs) {
        sweep(nowNs);
        if (!spares.isEmpty() && admission.reclaimsSpares(nowNs)) {
            List.copyOf(spares).forEach(this::evict);
        }
        if (Math.abs(nowNs - closingSinceNs) >= CLOSE_EVERY_NS) {
            closingSinceNs = nowNs;
            closesLeft = admission.opening.max;
        }
        for (int i = 0; i < awake.size(); i++) {
            heap.count(awake.get(i));
        }
        if (heap.enforceLimit(all) || view != security.view()) {
            view = security.view();
            all.forEach(this::wake);
        }
        visits += awake.size();
        for (int i = awake.size() - 1; i >= 0; i--) {
            ClientLink link = awake.get(i);
            if (maintain(link, nowNs) && link.maySleep()) {
                link.isAwake = false;
                awake.set(i, awake.getLast());
                awake.removeLast();
            }
        }
    }

    private void sweep(long nowNs) {
        if (all.isEmpty() || security.isOff()) {
            sweptAtNs = nowNs;
            return;
        }
        long due = Math.min(Math.abs(nowNs - sweptAtNs), SWEEP_NS) * all.size() / SWEEP_NS;
        for (long i = 0; i < due; i++) {
            sweptAtNs = nowNs;
            lastSwept = (lastSwept + 1) % all.size();
            wake(all.get(lastSwept));
        }
    }

    /** @return false if the link was removed, or waits for that */
    private boolean maintain(ClientLink link, long nowNs) {
        LinkEnd end = link.check(nowNs, false);
        if (end == null && !link.isGone(nowNs, admission)) {
            link.maintain(nowNs);
            return true;
        }
        if (closesLeft == 0) {
            return false;
        }
        closesLeft--;
        if (end != null) {
            security.report("a client at " + link.setup.host().getHostAddress(), end.failure());
            remove(link);
            security.abandoned.reject(link.image, end.rejection(), nowNs);
        } else {
            unreachable.onGone(link);
            disconnect(link.id);
        }
        gone.add(link);
        return false;
    }

    /** For tests. */
    long visits() {
        return visits;
    }
}
