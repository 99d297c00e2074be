package io.balsa.internal.host.server;

import io.balsa.api.NodeStatus;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.runtime.LoopView;
import io.balsa.spi.Transport;
import org.jspecify.annotations.Nullable;

/** What the groups of a host share of security: which hosts were removed, and the report of the one transport. Shard thread. */
final class HostSecurity {
    private final Shard shard;
    private NodeStatus.Security last = NodeStatus.Security.OFF;

    HostSecurity(Shard shard) {
        this.shard = shard;
    }

    /**
     * Rule 41: with TLS, no group exchanges anything with a host that was removed from the catalogue, even while the group still lists it.
     * Until the catalogue has started, that may be any host.
     */
    boolean isShutOut(int host) {
        if (!shard.setup.transport().offersTls()) {
            return false;
        }
        LoopView loop = catalogueLoop();
        return loop == null || loop.raft().members().isShutOut(host);
    }

    /** Also rule 83: a group has no note of a recovery, so the catalogue keeps it from the hosts that were given up. */
    boolean isClosedToGroups(int host) {
        return isShutOut(host)
                || (catalogueLoop() instanceof LoopView loop
                        && loop.raft().members().isRecovered()
                        && !loop.hears(host));
    }

    private @Nullable LoopView catalogueLoop() {
        Replica catalogue = shard.find(Catalogue.GROUP_ID);
        return catalogue == null ? null : catalogue.loop();
    }

    /** During a frame of that link: whether its client has the role {@code read}, which every certificate but a removed host's has. */
    boolean mayRead(long clientLink) {
        Transport transport = shard.setup.transport();
        if (transport.identityOf(clientLink) == null) {
            return !transport.requiresTls();
        }
        int host = transport.memberOf(clientLink);
        return host == 0 || !isShutOut(host);
    }

    /** Whether the catalogue has started, so that {@link #isShutOut} is definite. */
    boolean knowsHosts() {
        return catalogueLoop() != null;
    }

    /** Every replica keeps its last status, so equal reports are one object. */
    NodeStatus.Security report() {
        NodeStatus.Security now = shard.setup.transport().security();
        last = now.equals(last) ? last : now;
        return last;
    }
}
