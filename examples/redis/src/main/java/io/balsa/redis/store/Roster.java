package io.balsa.redis.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes of a cluster said of themselves in the log, see {@link Operation#INTRODUCE}. The same on every replica that
 * applied the same commands.
 *
 * @param version of the operations that every node is known to carry out; those of a later one are refused
 * @param nodes   by id
 */
public record Roster(int version, List<Introduced> nodes) {
    /** Nobody has said anything: only what every release knows may be used. */
    public static final Roster EMPTY = new Roster(1, List.of());

    /**
     * One node.
     *
     * @param id      of the node
     * @param version of the operations that it knows
     * @param host    at which it speaks to clients; empty for all addresses of its machine
     * @param port    at which it speaks to clients
     */
    public record Introduced(int id, int version, String host, int port) {}

    public Roster {
        nodes = List.copyOf(nodes);
    }

    /** The node with that id; null when it has said nothing. */
    public @Nullable Introduced node(int id) {
        for (Introduced node : nodes) {
            if (node.id() == id) {
                return node;
            }
        }
        return null;
    }
}
