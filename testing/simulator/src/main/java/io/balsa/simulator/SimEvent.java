package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import io.balsa.spi.Checksum;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An input of a state machine other than a command, with all its arguments, or an event that it has published.
 *
 * @param subject the timer, the session, the time before a reset, or the length and checksum of what was published
 * @param detail the owner of a session, why it ended, whether a reset keeps deadlines, or the topic
 * @hidden Internal, not part of the API.
 */
public record SimEvent(
        String kind,
        long index,
        long timeMs,
        long subject,
        @Nullable Object detail) {
    private static final String PUBLISHED = "published";

    public static SimEvent published(
            String topic, long index, long timeMs, DirectBuffer bytes, int offset, int length) {
        long content = (long) length << Integer.SIZE | Integer.toUnsignedLong(new Checksum().of(bytes, offset, length));
        return new SimEvent(PUBLISHED, index, timeMs, content, topic);
    }

    static SimEvent published(CommandFeed.Event event) {
        return published(
                event.topic(), event.index(), event.clusterTimeMs(), event.buffer(), event.offset(), event.length());
    }

    /** Null unless it was published. */
    public @Nullable String topic() {
        return kind.equals(PUBLISHED) ? (String) detail : null;
    }

    static SimEvent timer(long timer, long index, long timeMs) {
        return new SimEvent("timer", index, timeMs, timer, null);
    }

    static SimEvent opened(long session, @Nullable Identity owner, long index, long timeMs) {
        return new SimEvent("opened", index, timeMs, session, owner);
    }

    static SimEvent ended(long session, SessionEnd reason, long index, long timeMs) {
        return new SimEvent("ended", index, timeMs, session, reason);
    }

    static SimEvent reset(TimeReset reset) {
        return new SimEvent("reset", reset.index(), reset.toMs(), reset.fromMs(), reset.keepDeadlines());
    }

    static CommandFeed.EventHandler handler(CommandFeed.Handler commands, Consumer<SimEvent> events) {
        return new CommandFeed.EventHandler() {
            @Override
            public void onCommand(Command command) {
                commands.onCommand(command);
            }

            @Override
            public void onRejected(Command command) {
                commands.onRejected(command);
            }

            @Override
            public void onTimer(long timer, long index, long clusterTimeMs) {
                events.accept(timer(timer, index, clusterTimeMs));
            }

            @Override
            public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
                events.accept(opened(session, owner, index, clusterTimeMs));
            }

            @Override
            public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
                events.accept(ended(session, reason, index, clusterTimeMs));
            }

            @Override
            public void onTimeReset(TimeReset reset) {
                events.accept(reset(reset));
            }

            @Override
            public void onEvent(CommandFeed.Event event) {
                events.accept(published(event));
            }
        };
    }
}
