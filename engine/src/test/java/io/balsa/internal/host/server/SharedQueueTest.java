package io.balsa.internal.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallForms;
import io.balsa.spi.Journal;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 89: a group's rounds are long because of the other groups of its hosts. Each leader has a caller with a full window. */
class SharedQueueTest {
    private static final int GROUPS = 60;
    private static final int WINDOW = 64;
    private static final int COMMAND_BYTES = 256;
    private static final long NS_PER_BYTE = 150;
    private static final long TURN_NS = 2_400_000;

    private TurnedHosts hosts = new TurnedHosts(3, "");
    private final Set<Reason> failures = EnumSet.noneOf(Reason.class);
    private long bulkRoom = Long.MAX_VALUE;

    /** A round takes half a second. No group is to blame for that, and those that had once seen a short one used to starve. */
    @Test
    void everyGroupGetsItsShareAndNoCommandFails() {
        chargeJournals("append", arguments -> NS_PER_BYTE * (int) arguments[2]);

        assertAllAreServed(load(5_000, 8_000));
    }

    /** Frames that need not wait may keep the receiver's window full for good. */
    @ParameterizedTest
    @ValueSource(longs = {Long.MAX_VALUE, 0})
    void aFullLinkServesTheGroupsInTheOrderInWhichItRefusedThem(long roomOfReceivers) {
        bulkRoom = roomOfReceivers;
        narrowLinks(_ -> 500);

        assertAllAreServed(load(10_000, 8_000));
    }

    /** The wait comes from the number of groups. Refusals would not shorten it, and a pace would let a single command leave in each turn. */
    @Test
    void cheapCommandsDoNotFailBecauseTurnsComeLate() {
        chargeJournals("poll", _ -> hosts.clockCostNs > 0 ? TURN_NS : 0);

        assertAllAreServed(load(1, 20_000));
    }

    @Test
    void theTailsOfAllGroupsHoldOnlyTheirBudgetForASlowMember() {
        hosts = new TurnedHosts(
                3,
                "balsa.limits.max-command-length = 4KiB\nbalsa.raft { tail-bytes = 2MiB, max-append-bytes = 32KiB }");
        narrowLinks(to -> to == 3 ? 1_000 : 50_000);

        load(0, 600);

        assertThat(failures).isEmpty();
        assertThat(hosts.host(1).shard.pool.tailBytes()).isBetween(4L << 20, 12L << 20);
    }

    /** @return callers that began with one command in flight, and then had a full window for so long */
    private List<Caller> load(long clockCostNs, int ms) {
        hosts.create(GROUPS);
        List<Caller> callers =
                IntStream.rangeClosed(1, GROUPS).mapToObj(Caller::new).toList();
        callers.forEach(Caller::submit);
        hosts.pass(100);

        hosts.clockCostNs = clockCostNs;
        for (Caller caller : callers) {
            caller.applied = 0;
            IntStream.range(1, WINDOW).forEach(_ -> caller.submit());
        }
        for (long endMs = hosts.nowMs() + ms; hosts.nowMs() < endMs; ) {
            hosts.pass(1);
        }
        return callers;
    }

    private void assertAllAreServed(List<Caller> callers) {
        var applied = callers.stream().mapToLong(caller -> caller.applied).summaryStatistics();
        assertThat(failures).isEmpty();
        assertThat(applied.getMin()).isGreaterThan(applied.getMax() / 4);
    }

    private void chargeJournals(String name, ToLongFunction<Object[]> costNs) {
        hosts.aroundJournals = (_, journal) -> (Journal) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Journal.class}, (_, method, arguments) -> {
                    if (method.getName().equals(name)) {
                        hosts.workNs(costNs.applyAsLong(arguments));
                    }
                    return method.invoke(journal, arguments);
                });
    }

    private void narrowLinks(IntUnaryOperator bytesPerMsTo) {
        hosts.aroundTransports = inner -> new NarrowLinks(inner, bytesPerMsTo);
        for (int id = 1; id <= 3; id++) {
            hosts.kill(id);
            hosts.start(id);
        }
    }

    /** As Aeron's do, a link takes a frame of any length while it has room. */
    private final class NarrowLinks extends ForwardingTransport {
        private static final int ROOM_MS = 10;

        private final IntUnaryOperator bytesPerMs;
        private final Map<Integer, Double> busyUntilMs = new HashMap<>();

        NarrowLinks(Transport inner, IntUnaryOperator bytesPerMs) {
            super(inner);
            this.bytesPerMs = bytesPerMs;
        }

        @Override
        public int poll(TransportHandler handler, int limit) {
            return inner.poll(handler, limit);
        }

        @Override
        public long bulkRoomTo(int to) {
            return bulkRoom;
        }

        private boolean takes(int to, int length) {
            double beginMs = Math.max(hosts.nowMs(), busyUntilMs.getOrDefault(to, Double.NEGATIVE_INFINITY));
            boolean hasRoom = beginMs < hosts.nowMs() + ROOM_MS;
            if (hasRoom) {
                busyUntilMs.put(to, beginMs + (double) length / bytesPerMs.applyAsInt(to));
            }
            return hasRoom;
        }

        @Override
        public boolean send(int to, DirectBuffer frame, int offset, int length) {
            return takes(to, length) && inner.send(to, frame, offset, length);
        }

        @Override
        public boolean send(
                int to, DirectBuffer head, int headAt, int headLength, DirectBuffer body, int at, int length) {
            return takes(to, headLength + length) && inner.send(to, head, headAt, headLength, body, at, length);
        }
    }

    /** Repeats each command from its handler. */
    private final class Caller implements OutcomeHandler {
        private final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_BYTES]);
        private final CallForms calls;
        private long applied;

        Caller(int group) {
            calls = hosts.await(hosts.host((group - 1) % 3 + 1).shard.handle(group))
                    .calls();
            command.putByte(0, TurnedHosts.ADD);
        }

        /** Reading the clock costs only the loops their time. */
        void submit() {
            long costNs = hosts.clockCostNs;
            hosts.clockCostNs = 0;
            assertThat(calls.call(CallForms.SUBMIT, command, 0, COMMAND_BYTES, 0, this))
                    .isTrue();
            hosts.clockCostNs = costNs;
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            applied++;
            submit();
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            failures.add(reason);
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            failures.add(reason);
        }
    }
}
