package io.balsa.internal.host.server;

import io.balsa.api.Membership;
import io.balsa.codec.HostReportEncoder;
import io.balsa.codec.HostReportRequestDecoder;
import io.balsa.core.Raft;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Sends a {@link HostReport} to the clients that ask for one, and passes all other frames on. A report needs no leader, and wakes no group.
 * Shard thread.
 */
final class ReportAnswers implements TransportHandler {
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
        } else if (StatusFrames.isRequest(received, offset, receivedLength)) {
            identify(link, StatusFrames.nonceOf(received, offset));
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

    /** Says that this is a host, and of which cluster, so that the client can ask for its report. */
    private void identify(long link, long nonce) {
        Replica catalogue = shard.find(Catalogue.GROUP_ID);
        NodeLoop loop = catalogue == null ? null : catalogue.loop();
        if (loop == null) {
            return;
        }
        Envelope envelope = loop.raft().envelope();
        Map<String, String> values = shard.security.mayRead(link)
                ? Map.of(StatusFrames.KIND, StatusFrames.HOST, "cluster_name", envelope.clusterName())
                : Map.of(StatusFrames.REFUSED, "removed_member");
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        shard.setup.transport().reply(link, reply, 0, StatusFrames.writeReply(reply, envelope, nonce, values));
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
            byte[] report = CatalogueCalls.encode(HostReport.VERSION, report(loop.raft())::writeTo);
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

    /** @param raft of the catalogue's replica */
    private HostReport report(Raft raft) {
        HostSummary now = shard.summarize();
        Membership hosts = raft.membership();
        Catalogue catalogue = shard.catalogue;
        return new HostReport(
                shard.hosts.self(),
                new HostReport.CatalogueView(
                        raft.leaderId(),
                        raft.members().configurationIndex(),
                        hosts.all(),
                        now.groups(),
                        catalogue.drained(),
                        catalogue.successors()),
                now.replicas(),
                now.asleep(),
                HostReport.Groups.of(now.leaders(), now.someLeaders()),
                HostReport.Groups.of(now.moving(), now.someMoving()),
                HostReport.Groups.of(now.leaderless()),
                HostReport.Groups.of(now.blocked()),
                HostReport.Groups.of(now.stopped()),
                now.hostsDown(),
                now.totals().commands(),
                HostReport.Tls.of(shard.setup.transport().security()),
                shard.snapshots);
    }
}
