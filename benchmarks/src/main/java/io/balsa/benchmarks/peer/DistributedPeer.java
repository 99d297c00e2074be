package io.balsa.benchmarks.peer;

import java.time.Duration;

/** A peer whose nodes can also run in processes of their own. */
public interface DistributedPeer extends Peer {
    /**
     * Starts one node in this process and does not wait for the others.
     *
     * @param spec whose directory may hold what an earlier life of this node left
     */
    Node startNode(Spec spec, Members members, int node) throws Exception;

    /** Connects a client to nodes that run elsewhere, and waits until it can send. */
    Session connect(Spec spec, Members members, Replies replies) throws Exception;

    /** See {@link Cluster#connectIdle}. */
    default AutoCloseable connectIdle(Spec spec, Members members) {
        throw new UnsupportedOperationException(name() + " is measured without idle clients");
    }

    /** How long nothing may be heard from a leader before its followers act. */
    Duration electionTimeout(Spec spec);

    /** Whether its nodes can be killed and restarted. If not, it runs only under {@code bench load}. */
    default boolean supportsFaults() {
        return true;
    }

    /** Whether its nodes have {@link Node#transferLeadership}. */
    default boolean supportsTransfer() {
        return false;
    }

    /** Whether several clients from {@link #connect} can be open in one process. */
    default boolean supportsIndependentClients() {
        return false;
    }

    /** Whether {@code bench compare} has it in the rows with a process for each node, which are for the fastest systems. */
    default boolean isComparedInProcesses() {
        return true;
    }

    /** The setting with which its clients give up a call after that time; empty if they never do. */
    default String callTimeoutSetting(Duration timeout) {
        return "";
    }

    /** The mode of who chooses none. */
    String usualMode();

    /** Settings that undo what measurements of speed change about times: those of who sets none. */
    String usualSettings();
}
