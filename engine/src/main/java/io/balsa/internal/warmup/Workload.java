package io.balsa.internal.warmup;

import io.balsa.api.ReplicatedStateMachine;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a warm-up.
 *
 * @param commands sample commands; if there are none, only the caller makes calls
 * @param caller the embedder's own calls, or null
 */
public record Workload(
        List<byte[]> commands,
        List<byte[]> queries,
        @Nullable Consumer<? super ReplicatedStateMachine> caller) {
    public Workload {
        commands = commands.stream().map(byte[]::clone).toList();
        queries = queries.stream().map(byte[]::clone).toList();
    }

    int longestSample() {
        return Stream.concat(commands.stream(), queries.stream())
                .mapToInt(sample -> sample.length)
                .max()
                .orElse(0);
    }
}
