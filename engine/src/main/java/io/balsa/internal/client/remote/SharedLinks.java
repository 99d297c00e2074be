package io.balsa.internal.client.remote;

import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.feed.PagesAhead;

/** What a client knows from the clients of other groups that use the same links. Loop thread. */
public interface SharedLinks {
    /** For a client with links of its own. */
    SharedLinks NONE = new SharedLinks() {};

    /** Whether that address is known to be unreachable, so that this client need not wait for its own timeout. */
    default boolean isDown(String address) {
        return false;
    }

    /** Called before the client chooses among its fallbacks, to add those that it does not know. */
    default void addFallbacks() {}

    /** Whether this client gets turns only when a frame arrives. It sends no keep-alives then, because each answer would cause the next. */
    default boolean isDormant() {
        return false;
    }

    /** The memory for pages of feeds that arrive before they are asked for. */
    default PagesAhead.Budget feedBudget(LimitsConfig limits) {
        return new PagesAhead.Budget(limits.maxFeedAheadBytes(), limits.clientBufferShare());
    }

    /** How many clients are looking for their leaders. */
    default int searches() {
        return 0;
    }

    /** Whether this is the one client on these links that logs when no node answers. */
    default boolean logsOutages() {
        return true;
    }
}
