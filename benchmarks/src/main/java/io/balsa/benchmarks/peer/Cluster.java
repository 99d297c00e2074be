package io.balsa.benchmarks.peer;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/** Three nodes, in this process or others. One thread. */
public interface Cluster extends AutoCloseable {
    /**
     * Connects a client to the leader and waits until it can send.
     *
     * @param replies told of every answer, by {@link Session#poll} or by threads of the peer's
     */
    Session connect(Place place, Replies replies) throws Exception;

    /** Adds so many remote clients to {@code many}, and waits until all can send. See {@link Peer#supportsManyClients}. */
    default void connectMany(int count, ManyClients many) throws Exception {
        throw new UnsupportedOperationException("this peer is measured with one client only");
    }

    /** Connects a remote client that makes no further calls. */
    default AutoCloseable connectIdle() {
        throw new UnsupportedOperationException("this peer is measured without idle clients");
    }

    /** Commands that each node's state machine applied, in the order of the nodes. */
    long[] applied() throws IOException, InterruptedException;

    /** Over the commands that each node applied, see {@link Tape#hash}. Asked after {@link #applied}. */
    long[] hashes() throws IOException, InterruptedException;

    /** The highest term of a node. See {@link Peer#supportsCost}. */
    default long term() throws IOException, InterruptedException {
        throw new UnsupportedOperationException("this peer does not report its term");
    }

    /** The page cache was just written to the disk, before a measurement. */
    default void onWriteBack() throws IOException, InterruptedException {}

    /** Of the nodes outside of this process, in their order. */
    default List<NodeWork> work() throws IOException, InterruptedException {
        return List.of();
    }

    /** Processor time that nodes outside of this process used so far; 0 when there are none. */
    default long cpuNs() throws IOException, InterruptedException {
        return work().stream().mapToLong(NodeWork::cpuNs).sum();
    }

    /** Milliseconds that the JIT compilers of nodes outside of this process have worked so far. */
    default long compiledMs() throws IOException, InterruptedException {
        return 0;
    }

    /** Bytes that the nodes' own threads allocated so far; empty where they cannot be told from others. */
    default OptionalLong allocatedBytes() {
        return OptionalLong.empty();
    }

    @Override
    void close() throws Exception;
}
