package io.balsa.internal.warmup.provider;

import io.balsa.config.BalsaConfig;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;

/**
 * The transport of the warm-up's throwaway members and clients, found by {@code ServiceLoader}. The warm-up does not use the embedder's
 * factory, which might ignore the configuration that it is given and open the real port.
 */
public interface WarmUpTransport {
    /**
     * HOCON that keeps the transport on the loopback interface, and its buffers small.
     *
     * @param usesNetworkMtu whether datagrams are to be as short as between machines
     */
    String settings(BalsaConfig real, boolean usesNetworkMtu);

    Transport open(NodeIdentity identity, BalsaConfig config);

    ClientTransport openClient(BalsaConfig config);

    /** False for a transport of another kind. */
    boolean usesTls(ClientTransport real);
}
