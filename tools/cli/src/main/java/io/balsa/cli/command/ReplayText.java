package io.balsa.cli.command;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import io.balsa.internal.replay.Comparison;
import io.balsa.internal.replay.Observer;
import io.balsa.spi.LogText;
import io.balsa.typed.internal.binary.BinaryPrinter;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.schema.SchemaText;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The inputs and outputs of a replay as text. Binary typed values are printed as JSON, by the schema that the log has in force. */
final class ReplayText implements Comparison.Printer {
    private Supplier<@Nullable String> schemaInForce = () -> null;
    private @Nullable String parsedText;
    private @Nullable Schema parsed;

    void useSchemaOf(Supplier<@Nullable String> replay) {
        schemaInForce = replay;
    }

    private @Nullable Schema schema() {
        String text = schemaInForce.get();
        if (text != null && !text.equals(parsedText)) {
            parsedText = text;
            try {
                parsed = SchemaText.parse(text);
            } catch (IllegalArgumentException ofLaterRelease) {
                parsed = null;
            }
        }
        return parsed;
    }

    /** As {@code balsa tail} prints it. */
    @Override
    public String command(Command command) {
        Schema schema = schema();
        String json = schema == null
                ? null
                : BinaryPrinter.print(schema, command.buffer(), command.offset(), command.length());
        return FeedText.text(command, json).stripTrailing();
    }

    /** A typed result begins with a byte that says whether the command was accepted. */
    @Override
    public String result(DirectBuffer result) {
        return reply(result, 1);
    }

    @Override
    public String message(DirectBuffer message) {
        return reply(message, 0);
    }

    /** A topic is any text, which must not break the line. */
    @Override
    public String event(CommandFeed.Event event) {
        Schema schema = schema();
        String json = schema == null ? null : BinaryPrinter.printEvent(schema, event.buffer(), 0, event.length());
        DirectBuffer topic = new UnsafeBuffer(event.topic().getBytes(StandardCharsets.UTF_8));
        return FeedText.escaped(topic, 0, topic.capacity()) + " " + orEscaped(json, event.buffer());
    }

    private String reply(DirectBuffer bytes, int offset) {
        Schema schema = schema();
        String json = schema == null || bytes.capacity() <= offset
                ? null
                : BinaryPrinter.printReply(schema, bytes, offset, bytes.capacity() - offset);
        return orEscaped(json, bytes);
    }

    private static String orEscaped(@Nullable String json, DirectBuffer bytes) {
        if (json != null) {
            return json;
        }
        return bytes.capacity() == 0 ? "nothing" : FeedText.escaped(bytes, 0, bytes.capacity());
    }

    /** Prints a line for each input from that index on, and an indented one for each of its outputs. */
    Observer printingTo(PrintWriter out, long fromIndex) {
        return new Lines(out, fromIndex);
    }

    /** Prints the first input from that index on that is rolled back, with its stack trace. */
    Observer printingRollbackTo(PrintWriter out, long fromIndex) {
        return new FirstRollback(out, fromIndex);
    }

    private class FirstRollback implements Observer {
        final PrintWriter out;
        final long fromIndex;
        private boolean hasPrinted;

        FirstRollback(PrintWriter out, long fromIndex) {
            this.out = out;
            this.fromIndex = fromIndex;
        }

        @Override
        public void onRollback(Object input, long index, Exception cause) {
            if (!hasPrinted && index >= fromIndex) {
                hasPrinted = true;
                out.println("the first rollback is at index " + index + ", of "
                        + (input instanceof Command command ? "the command " + command(command) : input));
                LogText.escape(cause).printStackTrace(out);
            }
        }
    }

    private final class Lines extends FirstRollback {
        Lines(PrintWriter out, long fromIndex) {
            super(out, fromIndex);
        }

        @Override
        public void onCommand(Command command) {
            print(command.index(), () -> command(command));
        }

        @Override
        public void onResult(Command command, DirectBuffer result, boolean isCompared) {
            print(command.index(), () -> "  returns " + result(result));
        }

        @Override
        public void onRollback(Object input, long index, Exception cause) {
            print(index, () -> "  throws " + cause.getClass().getName() + ", and is rolled back");
            super.onRollback(input, index, cause);
        }

        @Override
        public void onMessage(long session, DirectBuffer message, long index) {
            print(index, () -> "  sends session " + session + " " + message(message));
        }

        @Override
        public void onEvent(CommandFeed.Event event) {
            print(event.index(), () -> "  publishes to " + event(event));
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            printEvent(index, clusterTimeMs, "timer " + timer + " fires");
        }

        @Override
        public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
            printEvent(
                    index,
                    clusterTimeMs,
                    "session " + session + " opens" + (owner == null ? "" : " for " + owner.name()));
        }

        @Override
        public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
            printEvent(index, clusterTimeMs, "session " + session + " ends: " + reason);
        }

        @Override
        public void onTimeReset(TimeReset reset) {
            printEvent(
                    reset.index(),
                    reset.toMs(),
                    "the cluster time is reset from " + Instant.ofEpochMilli(reset.fromMs()));
        }

        private void printEvent(long index, long clusterTimeMs, String event) {
            print(index, () -> index + " " + Instant.ofEpochMilli(clusterTimeMs) + " " + event);
        }

        private void print(long index, Supplier<String> line) {
            if (index >= fromIndex) {
                out.append(line.get()).append('\n');
            }
        }
    }
}
