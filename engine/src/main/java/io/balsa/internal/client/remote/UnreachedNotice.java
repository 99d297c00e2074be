package io.balsa.internal.client.remote;

import io.balsa.internal.client.link.CurrentLink;
import io.balsa.internal.client.link.Link;
import io.balsa.internal.wire.TooOldPeers;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.WarmUpAwareLogger;
import org.jspecify.annotations.Nullable;

/** Logs once in each outage which addresses a client cannot reach, because its calls only end with {@code NO_LEADER}. Loop thread. */
final class UnreachedNotice {
    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.client");

    /** Longer than a failover, and shorter than the default timeout of a call. */
    private static final long AFTER_NS = 2_500_000_000L;

    private boolean isFailing;
    private boolean isLogged;
    private boolean isTooOldLogged;
    private long sinceNs;
    /** The leader that followers name, and that the client has failed to reach; 0 for none. */
    private int leaderId;

    private long leaderSinceNs;

    /**
     * Of the clients that share the link to an unreachable leader, only the first logs it.
     *
     * @param unreached the address of the leader that the node names, if the client needs it and has failed to reach it
     */
    void onWelcome(int namedId, @Nullable String unreached, CurrentLink links, long nowNs) {
        isFailing = false;
        isLogged = false;
        if (unreached == null || namedId != leaderId) {
            leaderId = unreached == null ? 0 : namedId;
            leaderSinceNs = nowNs;
        } else if (nowNs - leaderSinceNs >= AFTER_NS
                && links.refusal() == null
                && links.takeOutage(unreached) instanceof Link link) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "this client cannot reach the leader, member " + leaderId + " at " + link
                            + ", although another member answers. It goes on trying. Check that UDP passes both"
                            + " ways between the client and that address");
        }
    }

    /** Only the first is logged: each search meets such a node again, also while others serve the client. */
    void onTooOld(int nodeId, String address, int version) {
        if (!isTooOldLogged) {
            isTooOldLogged = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    TooOldPeers.refusal("this client", "member " + nodeId + " at " + address, version));
        }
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
