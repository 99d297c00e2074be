package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** One read must not stall member after member. */
class SlowQueryTest {
    private static final int STALL_MS = 400;

    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;
    private final List<Node> stalled = new ArrayList<>();

    private boolean isStalling;
    private Consumer<Node> onQuery = _ -> {};
    private boolean readsFromFollower;

    @Test
    void aQueryThatStallsTwoLeadersIsNotSentToAThird() {
        try (CapturedLog log = new CapturedLog("io.balsa.client")) {
            assertThat(readThatStalls(Integer.MAX_VALUE)).isEqualTo(new Outcome.NotAppended(Reason.NODES_STALLED));
            assertThat(log.containing("two nodes in turn fell silent")).hasSize(1);
        }
        assertThat(stalled).hasSize(2);
    }

    @Test
    void aQueryThatWasReportedAsRunningIsNotSentToASecond() {
        // As a host does when a query blocks.
        onQuery = node -> node.loop.parts.context.clock().queryWatch().onBlocked();

        assertThat(readThatStalls(Integer.MAX_VALUE)).isEqualTo(new Outcome.NotAppended(Reason.NODES_STALLED));
        assertThat(stalled).hasSize(1);
    }

    @Test
    void aQueryThatAFollowerReportedAsRunningIsNotSentToASecond() {
        onQuery = node -> {
            assertThat(node).isNotSameAs(nodes.leader());
            node.loop.parts.context.clock().queryWatch().onBlocked();
        };
        readsFromFollower = true;

        assertThat(readThatStalls(Integer.MAX_VALUE)).isEqualTo(new Outcome.NotAppended(Reason.NODES_STALLED));
        assertThat(stalled).hasSize(1);
    }

    @Test
    void aQueryThatWasReportedAsRunningIsStillAnswered() {
        onQuery = node -> node.loop.parts.context.clock().queryWatch().onBlocked();

        assertThat(readThatStalls(0).asLong()).isEqualTo(7);
    }

    @Test
    void aQueryIsRepeatedAfterOneStall() {
        assertThat(readThatStalls(1).asLong()).isEqualTo(7);
    }

    @Test
    void theNodeLogsAQueryThatOutlastsTheElectionTimeout() {
        Node leader = nodes.leader();
        leader.adder.labour = () -> nodes.clock.advanceNs(STALL_MS * 1_000_000L);

        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            nodes.outcome(leader.sum());
            Awaitility.await().until(() -> log.containing("a query took 400 ms").size() == 1);
        }
    }

    /** A node that runs the query gets no turn for two election timeouts, and its result does not leave. */
    private Outcome readThatStalls(int times) {
        nodes.aroundTransports = inner -> new ForwardingTransport(inner) {
            @Override
            public int poll(TransportHandler handler, int limit) {
                return inner.poll(handler, limit);
            }

            @Override
            public boolean reply(long clientLink, DirectBuffer frame, int offset, int length) {
                return isStalling || super.reply(clientLink, frame, offset, length);
            }
        };
        cluster.restartAll();
        Remote writer = cluster.client();
        writer.submit(Adder.add(7));
        Remote client = readsFromFollower ? cluster.reader(nodes.follower()) : writer;
        cluster.pass(100);
        for (Node node : nodes.nodes.values()) {
            node.adder.labour = () -> {
                onQuery.accept(node);
                if (stalled.size() < times) {
                    stalled.add(node);
                    nodes.nodes.remove(node.id);
                    isStalling = true;
                }
            };
        }
        CompletableFuture<Outcome> read =
                client.calls.call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0, 10_000_000_000L);
        return resumeUntilDone(read);
    }

    private Outcome resumeUntilDone(CompletableFuture<Outcome> read) {
        for (int resumed = 0; !read.isDone(); ) {
            int before = resumed;
            cluster.until("a stall or the outcome", () -> read.isDone() || stalled.size() > before);
            if (stalled.size() > before) {
                Node node = stalled.get(resumed++);
                isStalling = false;
                for (int ms = 0; ms < STALL_MS && stalled.getLast() == node; ms++) {
                    cluster.pass(1);
                }
                nodes.nodes.put(node.id, node);
            }
        }
        return read.join();
    }
}
