package io.balsa;

import io.balsa.api.ReplicatedStateMachine;
import io.balsa.api.StateMachine;
import io.balsa.internal.warmup.CountingStateMachine;
import io.balsa.internal.warmup.Workload;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The application's part of a warm-up: its state machine, sample requests and calling code. Immutable.
 *
 * <p>With {@code balsa.warm-up.duration} or {@link RaftClient.Builder#warmUp}, a start first runs throwaway clusters in this process, so
 * that the JIT compiler has compiled the code of leader, follower and caller before the first real command. By default they replicate a
 * counter. The application's own classes do better: they are compiled too, and so is the engine's code that they are inlined into.
 */
public final class WarmUp {
    /** No sample is longer than the lowest {@code balsa.limits.max-command-length}. */
    static final WarmUp DEFAULT = of(CountingStateMachine::new, List.of(new byte[8], new byte[32], new byte[61]))
            .withQueries(List.of(new byte[8]));

    final Supplier<? extends StateMachine> stateMachines;
    final Workload workload;

    private WarmUp(Supplier<? extends StateMachine> stateMachines, Workload workload) {
        this.stateMachines = stateMachines;
        this.workload = workload;
    }

    /**
     * Creates a warm-up with the application's state machine.
     *
     * @param stateMachines returns a new state machine at each call, which shares no state, file or connection with the real one
     * @param commands each is submitted many times, in no fixed order. {@code Protocol.encodeCommand} encodes typed ones
     * @throws IllegalArgumentException if there is no command
     */
    public static WarmUp of(Supplier<? extends StateMachine> stateMachines, List<byte[]> commands) {
        if (commands.isEmpty()) {
            throw new IllegalArgumentException("a warm-up needs at least one sample command");
        }
        return new WarmUp(
                Objects.requireNonNull(stateMachines, "stateMachines"), new Workload(commands, List.of(), null));
    }

    /** A copy that also sends these queries. */
    public WarmUp withQueries(List<byte[]> queries) {
        return new WarmUp(stateMachines, new Workload(workload.commands(), queries, workload.caller()));
    }

    /**
     * A copy that spends half of its time in the application's calling code, such as a typed client or an outcome handler.
     *
     * @param caller called repeatedly, on one thread at a time, with a throwaway member or client. It makes a few calls and waits for
     *     their outcomes, which may be failures. An exception fails the start
     */
    public WarmUp withCaller(Consumer<? super ReplicatedStateMachine> caller) {
        return new WarmUp(
                stateMachines,
                new Workload(workload.commands(), workload.queries(), Objects.requireNonNull(caller, "caller")));
    }
}
