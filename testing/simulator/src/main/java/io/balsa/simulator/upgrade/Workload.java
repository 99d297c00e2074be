package io.balsa.simulator.upgrade;

import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine.Encoding;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the clients of one release send during a {@link RollingUpgrade}. Immutable.
 *
 * <pre>{@code
 * Workload.of(Shop.PROTOCOL, (n, earlier) -> earlier.any(Reserved.class).filter(_ -> n % 2 == 0)
 *                 .<Request>map(reserved -> new Cancel(reserved.id()))
 *                 .orElse(new Reserve(n % 10)))
 *         .withQueries((n, _) -> new Available(n % 10));
 * }</pre>
 *
 * @param <Q> queries
 * @param <R> results
 */
public final class Workload<Q, R> {
    final Generator<byte[], R> commands;
    final @Nullable Generator<byte[], R> queries;
    final Function<Outcome, R> decoder;
    private final Function<Q, byte[]> queryEncoder;

    /** Makes a command or a query. It should keep no state, so that a seed repeats its run. */
    @FunctionalInterface
    public interface Generator<T, R> {
        /** @param n a pseudo-random number that is not negative */
        T next(int n, Results<R> earlier);
    }

    /**
     * The results of the commands and queries that have been accepted so far, also those of other releases' clients as far as this
     * release can decode them. Null results are left out. Valid only during {@link Generator#next}.
     */
    public interface Results<R> {
        /** In the order in which they arrived. */
        List<R> all();

        /** A pseudo-random one of that class; empty if there is none yet. */
        <T extends R> Optional<T> any(Class<T> type);
    }

    private Workload(
            Generator<byte[], R> commands,
            @Nullable Generator<byte[], R> queries,
            Function<Q, byte[]> queryEncoder,
            Function<Outcome, R> decoder) {
        this.commands = commands;
        this.queries = queries;
        this.queryEncoder = queryEncoder;
        this.decoder = decoder;
    }

    /** Commands for a typed state machine and its {@code Protocol}. Cover every kind: only what is sent is tested. */
    public static <C, Q, R> Workload<Q, R> of(Encoding<C, Q, R> protocol, Generator<C, R> commands) {
        return new Workload<>(
                encoded(commands, protocol::encodeCommand), null, protocol::encodeQuery, protocol::resultOf);
    }

    /** Commands for the byte API. */
    public static Workload<byte[], byte[]> of(Generator<byte[], byte[]> commands) {
        return new Workload<>(encoded(commands, Function.identity()), null, Function.identity(), Outcome::asBytes);
    }

    /** A copy whose clients also send linearizable queries, one for about every second command. */
    public Workload<Q, R> withQueries(Generator<Q, R> generator) {
        return new Workload<>(commands, encoded(generator, queryEncoder), queryEncoder, decoder);
    }

    private static <T, R> Generator<byte[], R> encoded(Generator<T, R> generator, Function<T, byte[]> encoder) {
        Objects.requireNonNull(generator, "generator");
        return (n, earlier) ->
                encoder.apply(Objects.requireNonNull(generator.next(n, earlier), "the generator returned null"));
    }
}
