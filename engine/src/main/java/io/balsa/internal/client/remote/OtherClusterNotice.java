package io.balsa.internal.client.remote;

import io.balsa.codec.ElsewhereDecoder;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.NodeIdentity;
import org.agrona.DirectBuffer;

/** Recognizes a node of another cluster, which says so, and tells the log once. Loop thread. */
final class OtherClusterNotice {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.client");

    private final ElsewhereDecoder decoder = new ElsewhereDecoder();
    private final Envelope envelope;
    private boolean isTold;

    OtherClusterNotice(Envelope envelope) {
        this.envelope = envelope;
    }

    /** Whether a frame says that its sender belongs to another cluster. Its name and number must agree. */
    boolean isFound(ReceivedFrame received, DirectBuffer frame, int length) {
        int least = Envelope.LENGTH + ElsewhereDecoder.clusterHeaderLength();
        if (length < least
                || !received.isOfSchema()
                || received.template() != ElsewhereDecoder.TEMPLATE_ID
                || received.blockLength() != ElsewhereDecoder.BLOCK_LENGTH
                || received.clusterId() == envelope.clusterId()
                || received.receiver() != 0) {
            return false;
        }
        decoder.wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        int nameLength = decoder.clusterLength();
        if (nameLength < 1 || nameLength > Math.min(length - least, NodeIdentity.MAX_NAME_LENGTH)) {
            return false;
        }
        String cluster = decoder.cluster();
        int nodeId = received.sender();
        boolean isFound = nodeId > 0 && new NodeIdentity(cluster, 0, 0).clusterId() == received.clusterId();
        if (isFound && !isTold) {
            isTold = true;
            tell(nodeId, cluster);
        }
        return isFound;
    }

    private void tell(int node, String cluster) {
        LOG.log(
                System.Logger.Level.WARNING,
                "node {0} belongs to cluster {1}, and this client asks for cluster {2}: correct the name, or the"
                        + " addresses",
                Integer.toString(node),
                cluster,
                envelope.clusterName());
    }
}
