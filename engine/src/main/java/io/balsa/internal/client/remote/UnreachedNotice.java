package io.balsa.internal.client.remote;

import io.balsa.spi.ClientTransport;
import io.balsa.spi.WarmUpAwareLogger;

/** Logs once in each outage which addresses a client has tried, because its calls only end with {@code NO_LEADER}. Loop thread. */
final class UnreachedNotice {
    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.client");

    /** Longer than a failover, and shorter than the default timeout of a call. */
    private static final long AFTER_NS = 2_500_000_000L;

    private boolean isFailing;
    private boolean isLogged;
    private long sinceNs;

    void onWelcome() {
        isFailing = false;
        isLogged = false;
    }

    /** @param isRepeated whether this address has failed before, so that the others have had their turn */
    void onTimeout(ClientTransport links, boolean isRepeated, long nowNs) {
        if (!isFailing) {
            isFailing = true;
            sinceNs = nowNs;
        } else if (isRepeated && !isLogged && nowNs - sinceNs >= AFTER_NS && links.refusal() == null) {
            isLogged = true;
            String tried = "It has tried " + links.triedAddresses() + ", and goes on trying. ";
            LOG.log(
                    System.Logger.Level.WARNING,
                    links.isHandshaking()
                            ? "this client has no link yet, although a node answers. " + tried
                                    + "Many clients may be connecting at once; otherwise see the node's log"
                            : "no node answers this client. " + tried
                                    + "Check that the members run at these addresses, and that UDP reaches them");
        }
    }
}
