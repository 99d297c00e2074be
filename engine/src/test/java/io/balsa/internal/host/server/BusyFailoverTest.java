package io.balsa.internal.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallForms;
import io.balsa.spi.Journal;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 64: host 1 fails while groups wait so long for their turns that a vote takes more than an election timeout. No call may time out. */
class BusyFailoverTest {
    private static final int GROUPS = 36;
    private static final int ASLEEP = 12;
    private static final long TURN_NS = 2_500_000;
    private static final DirectBuffer COMMAND = new UnsafeBuffer(new byte[] {TurnedHosts.ADD});

    private final TurnedHosts hosts = new TurnedHosts(3, "");
    private final List<Reason> failures = new ArrayList<>();
    private boolean isLoaded;

    @Test
    void aHungDiskFailsNoCommand() {
        assertNoCommandFails(group -> (group - 1) % 3 + 1, this::hangDisk);
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void thatHoldsWithAllCallersOnOneHost(int host) {
        assertNoCommandFails(_ -> host, this::hangDisk);
    }

    @Test
    void aDeadHostFailsNoCommand() {
        assertNoCommandFails(_ -> 2, () -> hosts.kill(1));
    }

    private void hangDisk() {
        hosts.host(1).journal.holdDurability(true);
    }

    private void assertNoCommandFails(IntUnaryOperator hostOfCaller, Runnable fault) {
        chargeTurns();
        hosts.create(GROUPS);
        List<Caller> callers = IntStream.rangeClosed(1, GROUPS)
                .mapToObj(group -> new Caller(hostOfCaller.applyAsInt(group), group))
                .toList();
        hosts.untilAsleep();
        callers.forEach(Caller::submit);
        hosts.until("sessions are open", () -> callers.stream().allMatch(caller -> caller.applied > 0));
        hosts.untilAsleep();
        isLoaded = true;
        callers.subList(ASLEEP, GROUPS).forEach(Caller::submit);
        pass(2_000);

        fault.run();
        callers.subList(0, ASLEEP).forEach(Caller::submit);
        pass(12_000);

        assertThat(failures).isEmpty();
        assertThat(callers).allMatch(caller -> caller.applied > 2);
        assertThat(hosts.host(2).summary().leaders() + hosts.host(3).summary().leaders())
                .isEqualTo(GROUPS);
    }

    private void chargeTurns() {
        hosts.aroundJournals = (_, journal) -> (Journal) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Journal.class}, (_, method, arguments) -> {
                    hosts.workNs(isLoaded && method.getName().equals("poll") ? TURN_NS : 0);
                    return method.invoke(journal, arguments);
                });
    }

    private void pass(int ms) {
        for (long endMs = hosts.nowMs() + ms; hosts.nowMs() < endMs; ) {
            hosts.pass(1);
        }
    }

    /** Keeps one command in flight while the load lasts. */
    private final class Caller implements OutcomeHandler {
        private final CallForms calls;
        private int applied;

        Caller(int host, int group) {
            calls = hosts.await(hosts.host(host).shard.handle(group)).calls();
        }

        void submit() {
            assertThat(calls.call(CallForms.SUBMIT, COMMAND, 0, COMMAND.capacity(), 0, this))
                    .isTrue();
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            applied++;
            if (isLoaded) {
                submit();
            }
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
