package io.balsa.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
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

/** Prints the binary commands and events of a typed state machine for {@code balsa tail}, with schemas that it asks the cluster for. */
final class TypedFeed {
    private static final long RETRY_INTERVAL_NS = 10_000_000_000L;

    private final ReplicatedStateMachine cluster;
    private final Duration timeout;
    private final Consumer<String> warnings;
    /** By their text, newest first. */
    private final SequencedMap<String, Schema> schemas = new LinkedHashMap<>();

    /** The schema changes only with the leader, so one answer serves all commands of a term. */
    private long answeredForTerm;

    /** An event has no term. An answer serves all events up to its index. */
    private long answeredAtIndex;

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

    /** The event as JSON; null unless it is a binary typed event. */
    @Nullable
    String print(CommandFeed.Event event) {
        String json = printWithKnown(event);
        if (json == null
                && event.index() > answeredAtIndex
                && BinaryPrinter.isWellFormed(event.buffer(), event.offset(), event.length())
                && System.nanoTime() - retryAtNs >= 0) {
            fetchSchema(answeredForTerm);
            json = printWithKnown(event);
            if (json == null) {
                retryAtNs = System.nanoTime() + RETRY_INTERVAL_NS; // or each later one would cost a query
            }
        }
        return json;
    }

    private @Nullable String printWithKnown(CommandFeed.Event event) {
        for (Schema schema : schemas.values()) {
            if (BinaryPrinter.printEvent(schema, event.buffer(), event.offset(), event.length())
                    instanceof String json) {
                return json;
            }
        }
        return null;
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
                    "typed commands and events are printed as bytes, because the query for their schema failed: "
                            + outcome);
            return;
        }
        answeredForTerm = term;
        answeredAtIndex = answer.index();
        try {
            String text = new String(answer.result(), UTF_8);
            schemas.putFirst(text, SchemaText.parse(text));
        } catch (IllegalArgumentException e) {
            warnings.accept("typed commands and events are printed as bytes: " + e.getMessage());
        }
    }
}
