package io.balsa.internal.replay;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.internal.wire.Guards;
import io.balsa.spi.Checksum;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** What one side of a {@link Comparison} has produced since the last check: a hash of all of it and, on request, a description. One thread. */
final class Outputs implements Observer {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final Checksum checksum = new Checksum();
    private final Comparison.Printer printer;

    /** Null unless descriptions are wanted. */
    @Nullable
    List<String> lines;

    /** The last command that was described. */
    @Nullable
    String command;

    long hash;

    Outputs(Comparison.Printer printer) {
        this.printer = printer;
    }

    void reset(boolean describes) {
        hash = 0;
        command = null;
        lines = describes ? new ArrayList<>() : null;
    }

    @Override
    public void onCommand(Command applied) {
        if (lines != null) {
            command = printer.command(applied);
        }
    }

    @Override
    public void onResult(Command applied, DirectBuffer result, boolean isCompared) {
        if (isCompared) {
            add(applied.index(), result, Guards.comparedLength(result, 0, result.capacity()));
            if (lines != null) {
                lines.add("returns " + printer.result(result));
            }
        }
    }

    /** As replicas do, it compares a command by its result. */
    @Override
    public void onRollback(Object input, long index, Exception cause) {
        if (!(input instanceof Command)) {
            add(index, ~index);
        }
        if (lines != null) {
            lines.add("throws " + cause.getClass().getName() + ", and is rolled back");
        }
    }

    @Override
    public void onMessage(long session, DirectBuffer message, long index) {
        add(index, session);
        add(index, message, message.capacity());
        if (lines != null) {
            lines.add("sends session " + session + " " + printer.message(message));
        }
    }

    @Override
    public void onEvent(CommandFeed.Event event) {
        add(~event.index(), event.topic().hashCode());
        add(event.index(), event.buffer(), event.length());
        if (lines != null) {
            lines.add("publishes to " + printer.event(event));
        }
    }

    @Override
    public void onScheduled(long timer, long atMs, long index) {
        add(index, timer);
        add(index, atMs);
        if (lines != null) {
            lines.add("schedules timer " + timer + " for " + Instant.ofEpochMilli(atMs));
        }
    }

    @Override
    public void onCancelled(long timer, long index) {
        add(-index, timer);
        if (lines != null) {
            lines.add("cancels timer " + timer);
        }
    }

    @Override
    public void onEvicted(long session, long index) {
        add(~index, -session);
        if (lines != null) {
            lines.add("ends session " + session);
        }
    }

    private void add(long index, DirectBuffer bytes, int length) {
        add(index, (long) length << Integer.SIZE ^ (length == 0 ? 0 : checksum.of(bytes, 0, length)));
    }

    private void add(long index, long value) {
        hash = Long.rotateLeft((hash ^ index) * MULTIPLIER ^ value, Integer.SIZE) * MULTIPLIER;
    }
}
