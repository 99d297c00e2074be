package io.balsa.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.typed.internal.binary.BinaryPrinter;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.schema.SchemaText;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Prints the binary commands of a typed state machine for {@code balsa tail}, with schemas that it asks the cluster for. */
final class TypedFeed {
    private static final long RETRY_INTERVAL_NS = 10_000_000_000L;

    private final ReplicatedStateMachine cluster;
    private final Duration timeout;
    private final Consumer<String> warnings;
    /** By their text, newest first. */
    private final SequencedMap<String, Schema> schemas = new LinkedHashMap<>();

    /** The schema changes only with the leader, so one answer serves all commands of a term. */
    private long answeredForTerm;

    private long retryAtNs = System.nanoTime();

    TypedFeed(ReplicatedStateMachine cluster, Duration timeout, Consumer<String> warnings) {
        this.cluster = cluster;
        this.timeout = timeout;
        this.warnings = warnings;
    }

    /** The command as JSON; null unless it is a binary typed command. */
    @Nullable
    String print(Command command) {
        String json = print(schemas.values(), command);
        // Other state machines must not get the query, so it takes a command that has the whole structure of the
        // format.
        if (json == null
                && command.term() > answeredForTerm
                && BinaryPrinter.isWellFormed(command.buffer(), command.offset(), command.length())
                && System.nanoTime() - retryAtNs >= 0) {
            fetchSchema(command.term());
            return print(schemas.values(), command);
        }
        return json;
    }

    /** With the first schema that the command fits; null if there is none. */
    static @Nullable String print(Collection<Schema> schemas, Command command) {
        for (Schema schema : schemas) {
            if (BinaryPrinter.print(schema, command.buffer(), command.offset(), command.length())
                    instanceof String json) {
                return json;
            }
        }
        return null;
    }

    private void fetchSchema(long term) {
        Outcome outcome = cluster.queryAndWait(BinaryPrinter.schemaQuery(), timeout);
        if (!(outcome instanceof Outcome.Applied answer)) {
            retryAtNs = System.nanoTime() + RETRY_INTERVAL_NS;
            warnings.accept(
                    "typed commands are printed as bytes, because the query for their schema failed: " + outcome);
            return;
        }
        answeredForTerm = term;
        try {
            String text = new String(answer.result(), UTF_8);
            schemas.putFirst(text, SchemaText.parse(text));
        } catch (IllegalArgumentException e) {
            warnings.accept("typed commands are printed as bytes: " + e.getMessage());
        }
    }
}
