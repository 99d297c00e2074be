package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Envelope;
import io.balsa.node.Counter;
import io.balsa.spi.Checksum;
import java.util.concurrent.atomic.AtomicLong;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordingStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The bookkeeping for 10,000 commands that a follower forwards grows with the number of batches, not with that of the commands. */
class WorkPerBatchTest {
    private static final int COMMANDS = 10_000;
    private static final int NODES = 3;

    /** Over all nodes, but for the log slots and reply headers, which are the leader's. */
    private record Work(long checksums, long logSlots, long sessionLookups, long replyHeaders) {
        Work times(int factor) {
            return new Work(checksums * factor, logSlots * factor, sessionLookups * factor, replyHeaders * factor);
        }
    }

    @Test
    void workGrowsWithTheBatches() {
        Work inHundreds = workFor(100);

        int batches = COMMANDS / 100;
        assertThat(inHundreds.logSlots()).isEqualTo(batches);
        assertThat(inHundreds.replyHeaders()).isEqualTo(batches);
        // One by the sender; on each node one over the commands and one over the header.
        assertThat(inHundreds.checksums()).isEqualTo((1 + 2 * NODES) * batches);
        // One on each node when it applies, and one when the leader admits.
        assertThat(inHundreds.sessionLookups()).isEqualTo((NODES + 1) * batches);
        assertThat(workFor(10)).isEqualTo(inHundreds.times(10));
    }

    private static Work workFor(int batchSize) {
        TurnedCluster cluster = new TurnedCluster(NODES).withoutSlowStart();
        Node leader = cluster.leader();
        Node follower = cluster.follower();
        cluster.openSession(follower);
        cluster.turns(10);
        AtomicLong replies = new AtomicLong();
        cluster.network.link(leader.id, follower.id).dropWhere(frame -> {
            replies.addAndGet(repliesIn(frame));
            return false;
        });
        long slotsBefore = leader.journal.disk().entries().size();

        Calls calls = new Calls(() -> submit(cluster, follower, batchSize));

        assertThat(leader.count(Counter.COMMANDS)).isEqualTo(COMMANDS + 1);
        long slots = leader.journal.disk().entries().size() - slotsBefore;
        return new Work(calls.checksums.get(), slots, calls.sessionLookups.get(), replies.get());
    }

    private static void submit(TurnedCluster cluster, Node node, int batchSize) {
        UnsafeBuffer one = new UnsafeBuffer(Adder.add(1));
        Tally tally = new Tally();
        for (int sent = 1; sent <= COMMANDS; sent++) {
            assertThat(node.calls.call(CallForms.SUBMIT, one, 0, one.capacity(), sent, tally))
                    .isTrue();
            if (sent % batchSize == 0) {
                cluster.turn();
            }
        }
        cluster.until("all are answered", () -> tally.applied == COMMANDS);
        cluster.until(
                "all nodes have applied them",
                () -> cluster.nodes.values().stream().allMatch(each -> each.adder.sum() == COMMANDS));
    }

    private static int repliesIn(UnsafeBuffer frame) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, 0);
        return header.templateId() == RepliesDecoder.TEMPLATE_ID
                ? new RepliesDecoder()
                        .wrap(frame, Envelope.LENGTH, header.blockLength(), header.version())
                        .reply()
                        .count()
                : 0;
    }

    /** Counts calls of the present thread by the JVM's method tracing, so that the product needs no counters for this test. */
    private static final class Calls {
        private final AtomicLong checksums = new AtomicLong();
        private final AtomicLong sessionLookups = new AtomicLong();

        Calls(Runnable work) {
            String checksum = Checksum.class.getName();
            long thread = Thread.currentThread().threadId();
            try (RecordingStream recording = new RecordingStream()) {
                recording
                        .enable("jdk.MethodTrace")
                        .withoutStackTrace()
                        .with("filter", checksum + "::update;" + Service.class.getPackageName() + ".Sessions::find");
                recording.onEvent("jdk.MethodTrace", event -> {
                    if (event.getThread().getJavaThreadId() == thread) {
                        RecordedMethod method = event.getValue("method");
                        (method.getType().getName().equals(checksum) ? checksums : sessionLookups).incrementAndGet();
                    }
                });
                recording.startAsync();
                work.run();
                recording.stop();
            }
        }
    }

    private static final class Tally implements OutcomeHandler {
        private int applied;

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            applied += correlationId == applied + 1 ? 1 : 0;
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {}

        @Override
        public void onUnknown(long correlationId, Reason reason) {}
    }
}
