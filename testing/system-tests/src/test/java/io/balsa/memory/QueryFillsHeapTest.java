package io.balsa.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.harness.CappedCluster;
import io.balsa.harness.CostlyService;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.ClientTransport.FrameHandler;
import io.balsa.transport.aeron.AeronClientTransport;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One query that collects more than the heap holds ends one member at most. */
@Tag("thorough")
class QueryFillsHeapTest {
    private static final String HEAP = "-Xmx256m";
    private static final byte[] FREE = CostlyService.call(Duration.ZERO, 8);
    /** A member that is merely short of processor time must not count as lost before it can warn. */
    private static final String PATIENT = "balsa.raft.election-timeout = 3s";

    private volatile boolean isWarned;

    @ParameterizedTest(name = "on hosts: {0}")
    @ValueSource(booleans = {false, true})
    void itIsNotRepeatedAfterItHasEndedAJvm(boolean onHosts) throws Exception {
        CappedCluster cluster = onHosts
                ? CappedCluster.ofHosts(3, PATIENT, HEAP, CappedCluster.EXIT_ON_FULL_HEAP)
                : CappedCluster.ofNodes(3, PATIENT, HEAP, CappedCluster.EXIT_ON_FULL_HEAP);
        RaftClient client = cluster.client(cluster.builder().transport(this::watchedTransport));
        assertThat(client.submit(FREE).join().asLong()).isOne();

        CompletableFuture<Outcome> outcome = client.query(CostlyService.fillHeapWhenTold());
        // Otherwise the query would race with the threads that send the warning.
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> isWarned);
        cluster.ids().forEach(id -> cluster.ask(id, "fill"));

        assertThat(outcome.join()).isEqualTo(new Outcome.NotAppended(Reason.NODES_STALLED));
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> !cluster.ended().isEmpty());
        assertThat(client.submit(FREE).join().asLong()).isEqualTo(2);
        assertThat(cluster.ended()).hasSize(1);
    }

    /** Another thread may find the heap full meanwhile, and stop its node. */
    @Test
    void itFailsAloneInAJvmThatGoesOn() throws Exception {
        CappedCluster cluster = CappedCluster.ofNodes(3, "", HEAP, "-XX:-ExitOnOutOfMemoryError");
        RaftClient client = cluster.client();

        assertThat(client.query(CostlyService.fillHeap()).join().isApplied()).isFalse();

        assertThat(cluster.ended()).hasSizeLessThan(2);
        assertThat(client.submit(FREE).join().asLong()).isOne();
    }

    @Test
    void aLocalOneEndsOnlyItsOwnMember() throws Exception {
        CappedCluster cluster = CappedCluster.ofNodes(3, "", HEAP, CappedCluster.EXIT_ON_FULL_HEAP);
        int follower = cluster.awaitLeader(1) % 3 + 1;

        cluster.ask(follower, "query 1 " + HexFormat.of().formatHex(CostlyService.fillHeap()));

        assertThat(cluster.ended()).containsExactly(follower);
    }

    private ClientTransport watchedTransport() {
        ClientTransport real = AeronClientTransport.open();
        InvocationHandler forward = (_, method, arguments) -> {
            if (method.getName().equals("poll")) {
                return real.poll(watched((FrameHandler) arguments[0]), (int) arguments[1]);
            }
            return method.getName().equals("awaitAny")
                    ? real.awaitAny(List.of(real), (long) arguments[1])
                    : method.invoke(real, arguments);
        };
        Class<?>[] types = {ClientTransport.class};
        return (ClientTransport) Proxy.newProxyInstance(getClass().getClassLoader(), types, forward);
    }

    private FrameHandler watched(FrameHandler handler) {
        return (frame, offset, length) -> {
            handler.onFrame(frame, offset, length);
            MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, offset);
            if (header.templateId() == RepliesDecoder.TEMPLATE_ID) {
                RepliesDecoder.ReplyDecoder reply = new RepliesDecoder()
                        .wrapAndApplyHeader(frame, offset, header)
                        .reply();
                if (reply.hasNext() && reply.next().status() == ReplyStatus.RUNNING) {
                    isWarned = true;
                }
            }
        };
    }
}
