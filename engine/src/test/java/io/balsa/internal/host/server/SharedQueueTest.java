package io.balsa.internal.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallForms;
import io.balsa.spi.Journal;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Rule 89: a group's rounds are long because of the other groups of its hosts. Each leader has a caller with a full window. */
class SharedQueueTest {
    private static final int GROUPS = 60;
    private static final int WINDOW = 64;
    private static final int COMMAND_BYTES = 256;
    private static final long NS_PER_BYTE = 150;

    private final TurnedHosts hosts = new TurnedHosts(3, "");
    private final Set<Reason> failures = EnumSet.noneOf(Reason.class);

    /** A round takes half a second. No group is to blame for that, and those that had once seen a short one used to starve. */
    @Test
    void everyGroupGetsItsShareAndNoCommandFails() {
        hosts.aroundJournals = (_, journal) -> (Journal) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Journal.class}, (_, method, arguments) -> {
                    if (method.getName().equals("append")) {
                        hosts.workNs(NS_PER_BYTE * (int) arguments[2]);
                    }
                    return method.invoke(journal, arguments);
                });
        hosts.create(GROUPS);
        List<Caller> callers =
                IntStream.rangeClosed(1, GROUPS).mapToObj(Caller::new).toList();
        callers.forEach(Caller::submit);
        hosts.pass(100);

        hosts.clockCostNs = 5_000;
        callers.forEach(caller -> IntStream.range(1, WINDOW).forEach(_ -> caller.submit()));
        for (long endMs = hosts.nowMs() + 8_000; hosts.nowMs() < endMs; ) {
            hosts.pass(1);
        }

        assertThat(failures).isEmpty();
        var applied = callers.stream().mapToLong(caller -> caller.applied).summaryStatistics();
        assertThat(applied.getMin()).isGreaterThan(applied.getMax() / 4);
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
