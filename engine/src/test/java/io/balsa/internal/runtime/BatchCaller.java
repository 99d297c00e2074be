package io.balsa.internal.runtime;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.LengthPrefixed;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Submits the numbers from 1 on to an {@link Adder}, each with itself as its correlation id, and keeps the outcomes. */
final class BatchCaller implements OutcomeHandler {
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(600);

    final TreeMap<Long, Result> applied = new TreeMap<>();
    final TreeMap<Long, Reason> notAppended = new TreeMap<>();
    final TreeMap<Long, Reason> unknown = new TreeMap<>();
    final CallForms forms;

    private final TurnedCluster cluster;
    private final Runnable turn;
    private long submitted;
    private long outcomes;

    /** Where the calls are made. */
    enum Place {
        LEADER,
        FOLLOWER,
        CLIENT
    }

    record Result(long index, long sum, int length) {}

    private BatchCaller(TurnedCluster cluster, CallForms forms, Runnable turn) {
        this.cluster = cluster;
        this.forms = forms;
        this.turn = turn;
    }

    /** With its session open, and a leader that has heard every member. */
    static BatchCaller at(TurnedCluster cluster, Place place) {
        BatchCaller caller = switch (place) {
            case LEADER -> on(cluster, cluster.leader());
            case FOLLOWER -> on(cluster, cluster.follower());
            case CLIENT -> client(cluster);
        };
        var opened = caller.forms.call(CallForms.SUBMIT, new UnsafeBuffer(new byte[0]), 0, 0);
        caller.until("a session", opened::isDone);
        assertThat(opened.join().isApplied()).isTrue();
        cluster.turns(5);
        return caller;
    }

    private static BatchCaller on(TurnedCluster cluster, Node node) {
        return new BatchCaller(cluster, node.calls, () -> {});
    }

    /** One that has not heard from any node yet. */
    static BatchCaller client(TurnedCluster cluster) {
        cluster.leader();
        PendingCalls calls = new PendingCalls(TestConfigs.limits(), cluster.clock::nowNs, -5, CallEvents.logged());
        ClientLoop loop = cluster.client(calls);
        return new BatchCaller(cluster, calls.forms(), () -> {
            loop.turn();
            calls.completions().drain();
        });
    }

    void submitAll(int kind, int count) {
        UnsafeBuffer commands = LengthPrefixed.ofBytes(LongStream.rangeClosed(submitted + 1, submitted + count)
                .mapToObj(Adder::add)
                .toList());
        assertThat(forms.commands(kind).submitAll(commands, 0, commands.capacity(), TIMEOUT_NS, next(), this))
                .isTrue();
        submitted += count - 1;
    }

    /** The next number, which the test submits itself. */
    long next() {
        return ++submitted;
    }

    /** Turns the cluster, and a client with it. */
    void until(String what, BooleanSupplier condition) {
        cluster.until(what, () -> {
            turn.run();
            return condition.getAsBoolean();
        });
    }

    void awaitOutcomes() {
        until("all outcomes", () -> outcomes >= submitted);
        assertThat(applied.size() + notAppended.size() + unknown.size()).isEqualTo(submitted);
        assertThat(outcomes).isEqualTo(submitted);
    }

    /** Every number was added once and in order, on every node, and the caller has each result. */
    void assertAllApplied() {
        awaitOutcomes();
        assertThat(applied.keySet()).containsExactlyElementsOf(numbers());
        applied.forEach((number, result) -> assertThat(result.sum()).isEqualTo(sumUpTo(number)));
        assertThat(applied.values().stream().map(Result::index)).isSorted().doesNotHaveDuplicates();
        until(
                "all replicas",
                () -> cluster.nodes.values().stream().allMatch(node -> node.adder.sum() == sumUpTo(submitted)));
    }

    List<Long> numbers() {
        return LongStream.rangeClosed(1, submitted).boxed().toList();
    }

    static long sumUpTo(long number) {
        return number * (number + 1) / 2;
    }

    @Override
    public void onApplied(long number, long index, DirectBuffer result, int offset, int length) {
        outcomes++;
        applied.put(number, new Result(index, result.getLong(offset, LITTLE_ENDIAN), length));
    }

    @Override
    public void onNotAppended(long number, Reason reason) {
        outcomes++;
        notAppended.put(number, reason);
    }

    @Override
    public void onUnknown(long number, Reason reason) {
        outcomes++;
        unknown.put(number, reason);
    }
}
