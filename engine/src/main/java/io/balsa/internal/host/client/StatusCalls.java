package io.balsa.internal.host.client;

import io.balsa.internal.client.link.ClientLinks;
import io.balsa.internal.client.link.Link;
import io.balsa.internal.wire.ReceivedFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.DirectBuffer;

/** The {@link StatusCall}s of a client of hosts, by the host that they ask. Loop thread. */
final class StatusCalls {
    /** For so long a link is kept for the next call. */
    private static final long KEEP_NS = 30_000_000_000L;

    private final List<Host> hosts = new ArrayList<>();
    private final ClientLinks links;

    private static final class Host {
        final Link link;
        final List<StatusCall<?>> calls = new ArrayList<>();
        /** Calls that were answered. As the nonce of a report, it admits a late reply to the next call, but no duplicate. */
        long answers;

        long askedAtNs;

        Host(Link link) {
            this.link = link;
        }
    }

    StatusCalls(ClientLinks links) {
        this.links = links;
    }

    /** @param call gets the number of calls that this host has answered */
    void add(String address, LongFunction<StatusCall<?>> call, long nowNs) {
        Host host = hosts.stream()
                .filter(known -> known.link.address.equals(address))
                .findAny()
                .orElse(null);
        if (host == null) {
            host = new Host(links.acquire(address));
            hosts.add(host);
        }
        host.askedAtNs = nowNs;
        host.calls.add(call.apply(host.answers));
    }

    int send(long nowNs) {
        int work = 0;
        for (int i = hosts.size() - 1; i >= 0; i--) {
            Host host = hosts.get(i);
            host.calls.removeIf(call -> call.answer.isDone());
            for (int k = 0; k < host.calls.size(); k++) {
                host.askedAtNs = nowNs;
                work += host.calls.get(k).send(host.link, nowNs) ? 1 : 0;
            }
            if (nowNs - host.askedAtNs >= KEEP_NS) {
                hosts.remove(i).link.release();
            }
        }
        return work;
    }

    void onReply(Link link, ReceivedFrame header, DirectBuffer frame, int offset, int length, Executor completers) {
        for (Host host : hosts) {
            if (host.link == link
                    && host.calls.removeIf(call -> call.onFrame(header, frame, offset, length, completers))) {
                host.answers++;
            }
        }
    }

    boolean isIdle() {
        for (int i = 0; i < hosts.size(); i++) {
            if (!hosts.get(i).calls.isEmpty()) {
                return false;
            }
        }
        return true;
    }

    void refuseAll(Consumer<CompletableFuture<?>> refuse) {
        hosts.forEach(host -> host.calls.forEach(call -> refuse.accept(call.answer)));
    }
}
