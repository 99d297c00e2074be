package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Freshness;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MessageListener;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ResultWriter;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.CallStream;
import io.balsa.internal.client.MessageTaker;
import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.eventloop.Alarm;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.request.MessageBudget;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.CountingJournal;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * In steady state nothing is allocated: callers, three loops, core, network, all in one thread that is measured. The clock is simulated, and
 * stalls as on a busy machine, which splits the callers' batches.
 */
@ParameterizedClass
@CsvSource({"false, false", "true, false", "true, true"})
@Timeout(120)
class LoopAllocationTest {
    private static final int BATCH = 64;
    private static final int WARMUP = 20_000;
    private static final int MEASURED = 20_000 * Integer.getInteger("test.effort", 1);
    private static final long EPOCH_MS = 1_700_000_000_000L;
    private static final int READS_PER_STALL = 300;
    private static final int MAX_STALL_NS = 4_000_000;
    private static final double MAX_BYTES_PER_COMMAND = 0.5;
    private static final SessionConfig.Messages FILLED_BY_WARMUP = new SessionConfig.Messages(1024, 1024, 1 << 20);

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[256]);
    private final Tally tally = new Tally();
    private final Random random = new Random(1);
    private long nowNs;
    private Freshness freshness = Freshness.LATEST;
    private final List<NodeLoop> loops = new ArrayList<>();
    private final List<CallForms> calls = new ArrayList<>();
    private final LongSupplier submitsToLeader = () -> run(leader(), true);
    private final LongSupplier submitsToFollower = () -> run((leader() + 1) % 3, true);
    private final LongSupplier queriesToLeader = () -> run(leader(), false);
    private final LongSupplier queriesToFollower = () -> run((leader() + 1) % 3, false);

    LoopAllocationTest(boolean isElastic, boolean hasCallers) {
        BufferPool pool = isElastic ? new BufferPool(1 << 20) : BufferPool.NONE;
        // As on a real node, cheap commands do not read the clock, which would make time pass here.
        Alarm alarm = new Alarm();
        alarm.keep(0, 0, () -> true);
        RingNetwork network = new RingNetwork();
        network.offersTls = hasCallers;
        List<Member> members = List.of(new Member(1, "a:1", 1), new Member(2, "b:1", 1), new Member(3, "c:1", 1));
        for (int id = 1; id <= 3; id++) {
            NodeLoop loop = new ReplicaAssembly(
                            new NodeIdentity("allocation", 0, id),
                            Membership.of(members),
                            TestConfigs.raft(),
                            TestConfigs.limits(),
                            new CountingJournal(),
                            network.open(id),
                            io.balsa.internal.statemachine.Service.of(new Service()),
                            new Clocks(this::nowNs, () -> EPOCH_MS + nowNs / 1_000_000, random::nextLong, alarm))
                    .bufferPool(pool)
                    .messageBudget(new MessageBudget(FILLED_BY_WARMUP))
                    .assemble();
            loop.deliverTo(tally);
            loop.divergence().start(new DivergenceConfig(10_000_000, true, 2, 0));
            loops.add(loop);
            calls.add(loop.pendingCalls().forms());
        }
    }

    @Test
    void aCommandOnTheLeaderAllocatesNothing() {
        assertThat(bytesPerCall(submitsToLeader)).isLessThan(MAX_BYTES_PER_COMMAND);
        assertThat(tally.messages).isPositive();
    }

    @Test
    void aCommandThatIsPassedOnAllocatesNothing() {
        assertThat(bytesPerCall(submitsToFollower)).isLessThan(MAX_BYTES_PER_COMMAND);
    }

    @Test
    void aStreamOfCommandsAndQueriesAllocatesNothing() {
        CallForms stream = calls.get((leader() + 1) % 3).in(new CallStream());
        LongSupplier mixed = () -> {
            for (int i = 0; i < BATCH; i++) {
                stream.call(
                        i == BATCH / 2 ? CallForms.QUERY : CallForms.SUBMIT, command, 0, command.capacity(), i, tally);
            }
            return awaitBatch();
        };
        assertThat(bytesPerCall(mixed)).isLessThan(MAX_BYTES_PER_COMMAND);
    }

    @Test
    void orderedDeliveryAllocatesNothing() {
        loops.forEach(loop -> loop.deliverInOrder(new MessageListener() {
            @Override
            public void onMessage(long index, DirectBuffer message, int offset, int length) {
                tally.messages++;
            }

            @Override
            public void onMissed() {}
        }));
        assertThat(bytesPerCall(submitsToLeader)).isLessThan(MAX_BYTES_PER_COMMAND);
        assertThat(tally.messages).isPositive();
    }

    @Test
    void aQueryAllocatesNothing() {
        assertThat(bytesPerCall(queriesToLeader)).isLessThan(MAX_BYTES_PER_COMMAND);
        assertThat(bytesPerCall(queriesToFollower)).isLessThan(MAX_BYTES_PER_COMMAND);
        freshness = Freshness.since(1);
        assertThat(bytesPerCall(queriesToFollower)).isLessThan(MAX_BYTES_PER_COMMAND);
    }

    /** The least of three rounds: a buffer that grows once more, or the compiler, may fall into one of them. */
    private double bytesPerCall(LongSupplier batches) {
        long warm = tally.applied + WARMUP;
        while (batches.getAsLong() < warm) {}
        return Math.min(round(batches), Math.min(round(batches), round(batches)));
    }

    private double round(LongSupplier batches) {
        long calledBefore = tally.applied;
        long before = threads.getCurrentThreadAllocatedBytes();
        long target = calledBefore + MEASURED;
        while (batches.getAsLong() < target) {}
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(tally.refused).isZero();
        return (double) allocated / (tally.applied - calledBefore);
    }

    private long nowNs() {
        nowNs += random.nextInt(READS_PER_STALL) == 0 ? random.nextInt(MAX_STALL_NS) : 100;
        return nowNs;
    }

    private long run(int node, boolean submits) {
        CallForms forms = calls.get(node);
        for (int i = 0; i < BATCH; i++) {
            if (submits) {
                forms.call(CallForms.SUBMIT, command, 0, command.capacity(), i, tally);
            } else {
                forms.read(freshness, command, 0, command.capacity(), forms.defaultTimeoutNs(), i, tally);
            }
        }
        return awaitBatch();
    }

    private long awaitBatch() {
        long target = tally.applied + BATCH;
        while (tally.applied < target && tally.refused == 0) {
            turnAll();
        }
        return tally.applied;
    }

    private int leader() {
        while (true) {
            for (int i = 0; i < loops.size(); i++) {
                if (loops.get(i).raft().role() == RoleName.LEADER) {
                    return i;
                }
            }
            turnAll();
        }
    }

    private void turnAll() {
        for (int i = 0; i < loops.size(); i++) {
            loops.get(i).turn();
        }
    }

    /** Answers each command, and sends its session a message. */
    private static final class Service implements StateMachine {
        private final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
        private @Nullable Effects effects;
        private long count;

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(++count);
            Objects.requireNonNull(effects).send(command.session(), message, 0, message.capacity());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(count);
        }
    }

    private static final class Tally implements OutcomeHandler, MessageTaker {
        private long applied;
        private long messages;
        private long refused;

        @Override
        public boolean message(SessionMessage message) {
            messages++;
            return true;
        }

        @Override
        public boolean missed() {
            return true;
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            applied++;
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            refused++;
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            refused++;
        }
    }
}
