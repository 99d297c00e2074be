package io.balsa.api;

/**
 * The caller's view of a cluster: its {@linkplain StateMachineCalls commands and queries}, its {@linkplain ClusterAdministration administration}
 * and its {@linkplain CommandFeeds feeds}. {@link io.balsa.RaftNode} implements it in a member's process, and {@link io.balsa.RaftClient} in any
 * other process. Code that needs only one of the three can take that interface.
 */
public interface ReplicatedStateMachine extends StateMachineCalls, ClusterAdministration, CommandFeeds {
    /**
     * How a client turns its calls into bytes, and bytes into replies. The typed layer's {@code Protocol} is one. Implement it to use the test
     * kit's {@code TestDriver} with the types of a byte state machine.
     *
     * @param <C> commands
     * @param <Q> queries
     * @param <R> results and messages
     */
    interface Encoding<C, Q, R> {
        byte[] encodeCommand(C command);

        byte[] encodeQuery(Q query);

        /** The decoded result. Throws if the call was rejected or not applied. */
        R resultOf(Outcome outcome);

        R decodeMessage(byte[] message);
    }
}
