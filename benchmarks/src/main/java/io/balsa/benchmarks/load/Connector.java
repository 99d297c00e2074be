package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;

/** Opens the session of a load. */
@FunctionalInterface
public interface Connector {
    Session connect(Replies replies) throws Exception;
}
