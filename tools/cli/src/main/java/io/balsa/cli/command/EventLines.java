package io.balsa.cli.command;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.Identity;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns the events of a feed into lines for {@code balsa tail --events} or {@code --topic}, and passes its commands on. */
final class EventLines implements CommandFeed.EventHandler {
    private final CommandFeed.Handler commands;
    private final Consumer<Line> events;
    private final Function<CommandFeed.Event, @Nullable String> typed;

    /** @param value a number, a boolean, a string or null */
    private record Field(String name, @Nullable Object value) {
        String json() {
            return value instanceof String text ? FeedText.quoted(text) : String.valueOf(value);
        }
    }

    /** @param value the JSON of a binary typed event; null for any other */
    private record Content(
            CommandFeed.Event event, @Nullable String value) {
        String text() {
            return " " + (value == null ? FeedText.escaped(event.buffer(), event.offset(), event.length()) : value);
        }

        String json() {
            return ",\"data\":\"" + FeedText.base64(event.buffer(), event.offset(), event.length()) + "\""
                    + (value == null ? "" : ",\"value\":" + value);
        }
    }

    /** One event; valid only during the call. */
    static final class Line {
        final long index;
        private final long timeMs;
        private final String kind;
        private final List<Field> fields;
        /** Null unless the state machine has published the event. */
        private final @Nullable Content content;

        private Line(long index, long timeMs, String kind, Field... fields) {
            this(index, timeMs, kind, List.of(fields), null);
        }

        private Line(long index, long timeMs, String kind, List<Field> fields, @Nullable Content content) {
            this.index = index;
            this.timeMs = timeMs;
            this.kind = kind;
            this.fields = fields;
            this.content = content;
        }

        String text() {
            StringBuilder line = new StringBuilder(index + " " + Instant.ofEpochMilli(timeMs) + " event=" + kind);
            for (Field field : fields) {
                if (field.value() != null) {
                    line.append(' ').append(field.name()).append('=').append(field.json());
                }
            }
            return line.append(content == null ? "" : content.text())
                    .append('\n')
                    .toString();
        }

        /** @param after where to resume after this event; null to leave that out */
        String json(@Nullable Checkpoint after) {
            StringBuilder line = new StringBuilder("{\"index\":" + index + ",\"time\":" + timeMs
                    + (after == null ? "" : ",\"checkpoint\":\"" + after + "\"") + ",\"event\":\"" + kind + "\"");
            for (Field field : fields) {
                line.append(",\"").append(field.name()).append("\":").append(field.json());
            }
            return line.append(content == null ? "" : content.json())
                    .append("}\n")
                    .toString();
        }
    }

    /** @param typed returns the JSON of a binary typed event, and null for any other */
    EventLines(
            CommandFeed.Handler commands, Consumer<Line> events, Function<CommandFeed.Event, @Nullable String> typed) {
        this.typed = typed;
        this.commands = commands;
        this.events = events;
    }

    @Override
    public void onCommand(Command command) {
        commands.onCommand(command);
    }

    @Override
    public void onEvent(CommandFeed.Event event) {
        List<Field> topic = List.of(new Field("topic", event.topic()));
        Content content = new Content(event, typed.apply(event));
        events.accept(new Line(event.index(), event.clusterTimeMs(), "published", topic, content));
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        events.accept(new Line(index, clusterTimeMs, "timer", new Field("timer", timer)));
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        Field name = new Field("owner", owner == null ? null : owner.name());
        events.accept(new Line(index, clusterTimeMs, "session-opened", new Field("session", session), name));
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        Field why = new Field("reason", reason.name().toLowerCase(Locale.ROOT));
        events.accept(new Line(index, clusterTimeMs, "session-ended", new Field("session", session), why));
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        Field keeps = new Field("keepDeadlines", reset.keepDeadlines());
        events.accept(new Line(reset.index(), reset.toMs(), "time-reset", new Field("from", reset.fromMs()), keeps));
    }
}
