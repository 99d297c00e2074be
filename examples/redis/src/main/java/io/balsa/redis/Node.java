package io.balsa.redis;

import io.balsa.redis.store.Keyspace;
import io.balsa.redis.store.Occupancy;
import io.balsa.redis.store.Roster;
import java.util.function.Supplier;

/**
 * What the commands see of the node around them.
 *
 * @param replicated takes commands and queries
 * @param keyspace   the local replica of the store; any thread
 * @param roster     what the nodes said of themselves, as that replica knows it; any thread
 * @param store      how much it holds
 * @param room       for more of it
 * @param config     of the server
 * @param clients    connected at present
 * @param memory     that clients hold
 * @param statistics of the server
 * @param commands   that it knows
 * @param scripts    that clients sent
 * @param subscriptions of the clients
 * @param redirection for clients when the node goes
 * @param access decides who may connect and what they may do
 */
record Node(
        Replicated replicated,
        Supplier<Keyspace> keyspace,
        Supplier<Roster> roster,
        Occupancy store,
        StateRoom room,
        ServerConfig config,
        Clients clients,
        ClientMemory memory,
        Statistics statistics,
        CommandTable commands,
        Scripts scripts,
        Subscriptions subscriptions,
        Redirection redirection,
        AccessControl access) {
    /** As {@link ClientMemory#keptBytes}. */
    long keptBufferBytes() {
        return memory.keptBytes(clients.count());
    }
}
