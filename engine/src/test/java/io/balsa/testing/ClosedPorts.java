package io.balsa.testing;

import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import java.util.HashSet;
import java.util.Set;

/** The members whose ports the transports of a test report as closed. */
public final class ClosedPorts {
    public final Set<Integer> ids = new HashSet<>();
    public int reports;

    public Transport around(Transport transport) {
        return new ForwardingTransport(transport) {
            @Override
            public int poll(TransportHandler handler, int limit) {
                return inner.poll(handler, limit);
            }

            @Override
            public boolean isPortClosed(int nodeId, long silentNs) {
                reports += ids.contains(nodeId) ? 1 : 0;
                return ids.contains(nodeId);
            }
        };
    }
}
