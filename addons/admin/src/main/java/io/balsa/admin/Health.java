package io.balsa.admin;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import org.jspecify.annotations.Nullable;

/**
 * The liveness and readiness of a node or host, as {@code /livez} and {@code /readyz} report them, for an application with its own web server.
 *
 * <p>Thread safe. Each method asks the event loop, so it must not be called from there, and takes a few seconds if the loop is stalled.
 */
public sealed interface Health permits NodeHealth, HostHealth {
    /** The health of a node, or of one group's replica on a host. */
    static Health of(RaftNode node) {
        return new NodeHealth(node);
    }

    /** The health of a host as a whole. A few unhealthy groups do not count. Keep the result, so that concurrent probes share their work. */
    static Health of(RaftHost host) {
        return new HostHealth(host);
    }

    /** Why the event loop does not run, or null. A long call of the state machine also counts, and a restart would repeat that. */
    @Nullable
    String whyNotLive();

    /** Why no other member should be stopped now, or null while this one has caught up with its leader, and stores and acknowledges entries. */
    @Nullable
    String whyNotReady();

    /** Whether {@link #whyNotLive} is null. */
    default boolean isLive() {
        return whyNotLive() == null;
    }

    /** Whether {@link #whyNotReady} is null. */
    default boolean isReady() {
        return whyNotReady() == null;
    }
}
