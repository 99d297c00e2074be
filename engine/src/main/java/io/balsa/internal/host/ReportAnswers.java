package io.balsa.internal.host;

import io.balsa.codec.HostReportEncoder;
import io.balsa.codec.HostReportRequestDecoder;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Sends a {@link HostReport} to the clients that ask for one, and passes all other frames on. A report needs no leader, and wakes no group.
 * Shard thread.
 */
final class ReportAnswers implements TransportHandler {
    static final byte VERSION = 1;
    /** A report visits every replica. It is reused for this many times what it took, so that clients cannot keep the shard busy. */
    private static final int REUSE_FACTOR = 20;

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final HostReportEncoder encoder = new HostReportEncoder();
    private final ReceivedFrame header = new ReceivedFrame();
    private final Shard shard;
    private final HostRouter router;
    private int length;
    private long staleAtNs;

    ReportAnswers(Shard shard, HostRouter router) {
        this.shard = shard;
        this.router = router;
    }

    @Override
    public void onClientFrame(long link, DirectBuffer received, int offset, int receivedLength) {
        if (header.wrap(received, offset, receivedLength)
                && header.template() == HostReportRequestDecoder.TEMPLATE_ID
                && shard.hosts.isOfCluster(header)) {
            answer(link);
        } else {
            router.onClientFrame(link, received, offset, receivedLength);
        }
    }

    @Override
    public void onClientProgress(long link) {
        router.onClientProgress(link);
    }

    @Override
    public void onClientGone(long link) {
        router.onClientGone(link);
    }

    @Override
    public void onPeerFrame(DirectBuffer received, int offset, int receivedLength) {
        router.onPeerFrame(received, offset, receivedLength);
    }

    @Override
    public void onPeerProgress(DirectBuffer received, int offset, int receivedLength) {
        router.onPeerProgress(received, offset, receivedLength);
    }

    /** Every role may ask. Sends nothing while the catalogue's replica starts, and the client asks again; nor to a removed host. */
    private void answer(long link) {
        Replica catalogue = shard.find(Catalogue.GROUP_ID);
        NodeLoop loop = catalogue == null ? null : catalogue.loop();
        Transport transport = shard.setup.transport();
        if (loop == null || !shard.security.mayRead(link)) {
            return;
        }
        long beganNs = shard.nowNs();
        if (length == 0 || beganNs - staleAtNs >= 0) {
            byte[] report = CatalogueCalls.encode(VERSION, HostReport.of(shard, loop.raft())::writeTo);
            loop.raft().envelope().write(frame, 0, HostReportEncoder.TEMPLATE_ID, HostReportEncoder.BLOCK_LENGTH);
            length = encoder.wrap(frame, Envelope.LENGTH)
                    .putReport(report, 0, report.length)
                    .limit();
            staleAtNs = beganNs + REUSE_FACTOR * (shard.nowNs() - beganNs);
        }
        if (length <= transport.maxFrameLength()) {
            transport.reply(link, frame, 0, length);
        }
    }
}
