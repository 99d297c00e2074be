package io.balsa.benchmarks.peer.floor;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Node;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.Tape;
import io.balsa.benchmarks.peer.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * A node of the floor in a process of its own. Node 0 leads, and serves one client. Every node receives batches at its port 0, and the leader
 * receives the acknowledgements of node n at its port n.
 */
final class FloorNode implements Node {
    private static final int LEADER = 0;
    private static final int BATCHES_PORT = 0;

    private final Tape tape = new Tape();
    private final Journal journal;
    private final Endpoint endpoint;
    private final AgentRunner runner;
    private final long leaderSinceNs;

    FloorNode(Spec spec, Members members, int node) throws IOException {
        Path file = spec.directory().resolve("node-" + node + ".journal");
        journal = new Journal(file, spec.mode().equals(FloorPeer.MAPPED), spec.fsync());
        endpoint = Endpoint.launch(Path.of(members.drivers(), "floor-" + node), spec.network());
        Log log = new Log(journal, tape, spec.payload());
        Subscription batches = endpoint.subscribe(members.address(node, BATCHES_PORT));
        Agent agent = node == LEADER
                ? leader(members, log, batches)
                : new Follower(
                        endpoint, log, batches, endpoint.publish(members.address(LEADER, node), Endpoint.TERM_LENGTH));
        leaderSinceNs = node == LEADER ? System.nanoTime() : 0;
        runner = new AgentRunner(YieldingIdleStrategy.INSTANCE, FloorNode::fail, null, agent);
        AgentRunner.startOnThread(runner);
    }

    private Leader leader(Members members, Log log, Subscription requests) {
        Leader leader = new Leader(endpoint, log, requests, link(members, 1), link(members, 2));
        leader.addClient(clientAddress(members), Endpoint.TERM_LENGTH);
        return leader;
    }

    private Leader.FollowerLink link(Members members, int follower) {
        return new Leader.FollowerLink(
                endpoint.publish(members.address(follower, BATCHES_PORT), Endpoint.TERM_LENGTH),
                endpoint.subscribe(members.address(LEADER, follower)));
    }

    /** The nodes do not use the last port. */
    private static String clientAddress(Members members) {
        return members.clientHost() + ":" + members.ports().getLast();
    }

    private static void fail(Throwable error) {
        if (!(error instanceof AgentTerminationException)) {
            error.printStackTrace();
            throw new AgentTerminationException(error);
        }
    }

    static Session connect(Spec spec, Members members, Replies replies) {
        Endpoint endpoint = Endpoint.launch(Path.of(members.drivers(), "floor-client"), spec.network());
        try {
            ExclusivePublication requests =
                    endpoint.publish(members.address(LEADER, BATCHES_PORT), Endpoint.TERM_LENGTH);
            FloorSession session = new FloorSession(
                    0, endpoint, requests, endpoint.subscribe(clientAddress(members)), spec.payload(), replies);
            session.ownEndpoint();
            Waiting.until("a link to the leader", () -> {
                session.poll();
                return session.isConnected();
            });
            return session;
        } catch (RuntimeException failure) {
            endpoint.close();
            throw failure;
        }
    }

    @Override
    public boolean isReady() {
        return !runner.isClosed();
    }

    @Override
    public long leaderSinceNs() {
        return leaderSinceNs;
    }

    @Override
    public void onWriteBack() {
        journal.touchPages();
    }

    @Override
    public Tape tape() {
        return tape;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(runner, endpoint, journal);
    }
}
