package io.balsa.internal.host.client;

import io.balsa.codec.HostReportDecoder;
import io.balsa.codec.HostReportRequestEncoder;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.host.HostValues;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.spi.NodeIdentity;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A client's questions for the {@link HostReport} of single hosts. It repeats each until its future is complete. Loop thread. */
final class ReportQuestions {
    private static final long REPEAT_NS = 100_000_000;
    /** For so long a link is kept for the next question. */
    private static final long KEEP_NS = 30_000_000_000L;

    private final UnsafeBuffer request = new UnsafeBuffer(new byte[StatusFrames.REQUEST_LENGTH]);

    /** For hosts before {@code Features.HOST_STATUS}. */
    private final UnsafeBuffer releasedRequest = new UnsafeBuffer(new byte[Envelope.LENGTH]);

    private final HostReportDecoder decoder = new HostReportDecoder();
    private final List<Asked> hosts = new ArrayList<>();
    private final Envelope envelope;
    private final Executor completers;

    private static final class Asked {
        final List<CompletableFuture<HostReport>> waiting = new ArrayList<>();
        final ClientLinks.Link link;
        long sendAtNs;
        /** Changes with each answer, so that a duplicate does not answer the next question. */
        long nonce;

        Asked(ClientLinks.Link link) {
            this.link = link;
        }
    }

    ReportQuestions(String cluster, Executor completers) {
        this.envelope = new Envelope(new NodeIdentity(cluster, Catalogue.GROUP_ID, 0), 0);
        this.completers = completers;
        envelope.write(releasedRequest, 0, HostReportRequestEncoder.TEMPLATE_ID, HostReportRequestEncoder.BLOCK_LENGTH);
    }

    void ask(ClientLinks.Link link, CompletableFuture<HostReport> answer, long nowNs) {
        Asked host = find(link);
        if (host == null) {
            host = new Asked(link);
            hosts.add(host);
            link.users++;
        }
        host.waiting.add(answer);
        host.sendAtNs = nowNs;
    }

    private @Nullable Asked find(ClientLinks.Link link) {
        return hosts.stream().filter(host -> host.link == link).findFirst().orElse(null);
    }

    int poll(long nowNs) {
        int work = 0;
        for (int i = hosts.size() - 1; i >= 0; i--) {
            Asked host = hosts.get(i);
            host.waiting.removeIf(CompletableFuture::isDone);
            if (host.waiting.isEmpty() && nowNs - host.sendAtNs >= KEEP_NS) {
                hosts.remove(i).link.users--;
            } else if (!host.waiting.isEmpty()
                    && nowNs - host.sendAtNs >= 0
                    && host.link.transport.isConnected()
                    && send(host)) {
                host.sendAtNs = nowNs + REPEAT_NS;
                work++;
            }
        }
        return work;
    }

    private boolean send(Asked host) {
        StatusFrames.writeRequest(request, envelope, host.nonce);
        return host.link.transport.send(request, 0, request.capacity())
                && host.link.transport.send(releasedRequest, 0, releasedRequest.capacity());
    }

    /** A {@code StatusReply}. One that is damaged, of another cluster or without a report is dropped. */
    void onStatus(ClientLinks.Link link, ReceivedFrame header, DirectBuffer frame, int offset, int length) {
        Asked host = find(link);
        if (host != null && header.isOfGroup(envelope)) {
            complete(host, parse(StatusFrames.readReply(frame, offset, length, host.nonce)));
        }
    }

    private static @Nullable HostReport parse(@Nullable String lines) {
        try {
            return lines == null ? null : HostValues.parse(StatusFrames.parse(lines));
        } catch (IllegalArgumentException incomplete) {
            return null;
        }
    }

    /** A {@code HostReport} of an earlier release. One that is damaged or of another cluster is dropped. */
    void onFrame(ClientLinks.Link link, ReceivedFrame header, DirectBuffer frame, int length) {
        Asked host = find(link);
        int room = length - Envelope.LENGTH - header.blockLength() - HostReportDecoder.reportHeaderLength();
        if (host == null || room < 1 || !header.isOfSchema() || !header.isOfGroup(envelope)) {
            return;
        }
        decoder.wrap(frame, header.bodyOffset(), header.blockLength(), header.version());
        int reportLength = decoder.reportLength();
        if (reportLength < 1 || reportLength > room) {
            return;
        }
        byte[] bytes = new byte[reportLength];
        decoder.getReport(bytes, 0, reportLength);
        complete(host, decode(bytes));
    }

    private void complete(Asked host, @Nullable HostReport report) {
        if (report != null) {
            host.nonce++;
            host.waiting.forEach(answer -> completers.execute(() -> answer.complete(report)));
            host.waiting.clear();
        }
    }

    private static @Nullable HostReport decode(byte[] bytes) {
        try {
            return bytes[0] == HostReport.VERSION ? CatalogueCalls.decode(bytes, HostReport::readFrom) : null;
        } catch (UncheckedIOException | IllegalArgumentException damaged) {
            return null;
        }
    }

    void close() {
        hosts.forEach(host -> host.waiting.forEach(this::refuse));
        hosts.clear();
    }

    /** Any thread. */
    void refuse(CompletableFuture<HostReport> answer) {
        completers.execute(() -> answer.completeExceptionally(new IllegalStateException("the client is closed")));
    }
}
