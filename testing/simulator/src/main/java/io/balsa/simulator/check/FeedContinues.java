package io.balsa.simulator.check;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.simulator.FeedSelection;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.trace.Judgements;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * After a restore, a reader with a cursor continues exactly, or learns up to where its log is the cluster's (Rule 67). It judges from the commands that
 * were acknowledged and the points that the operator has restored.
 *
 * @hidden Internal, not part of the API.
 */
public final class FeedContinues {
    /** For reports and mutants. */
    public static final String NAME = "FeedContinues";

    private static final int FEW_EVENTS = 4;
    private static final int MANY_EVENTS = 700;
    private static final int RARELY = 40;

    private final Simulation simulation;
    private final Judgements.Count count;

    /** The checksum of each command of the present log, by its index. */
    private final NavigableMap<Long, Integer> commands = new TreeMap<>();

    /**
     * What a reader was given.
     *
     * @param event its number; 0 for the command
     * @param content the checksum of the command
     * @hidden Internal, not part of the API.
     */
    public record Item(long index, int event, int content) {}

    public FeedContinues(Simulation simulation) {
        this.simulation = simulation;
        this.count = simulation.judgements.of(NAME);
    }

    /** How many events the state machine publishes for a command. */
    public static int eventsOf(int content) {
        return Math.floorMod(content, RARELY) == 0 ? MANY_EVENTS : Math.floorMod(content >> Byte.SIZE, FEW_EVENTS);
    }

    public void onAcknowledged(long index, int content) {
        commands.put(index, content);
    }

    public void onRestored(long point) {
        commands.tailMap(point, false).clear();
    }

    /** Judges how a reader was received, whose last entry has that index. @param refusal null if it was served */
    public void onResumed(String reader, long seenIndex, long point, @Nullable FeedException refusal) {
        count.judge();
        if (seenIndex <= point) {
            require(refusal == null, reader, "has seen nothing after index " + point + ", and fails: " + refusal);
            return;
        }
        long shared = refusal instanceof LogChangedException changed
                ? changed.lastShared().map(Checkpoint::index).orElse(0L)
                : 0;
        require(
                shared == point + 1,
                reader,
                "has seen index " + seenIndex + " of a log that was restored to " + point + ", and gets "
                        + Objects.toString(refusal, "no exception"));
    }

    /** A reader at the end of the log has had everything in it, once and in order. */
    public void requireAll(String reader, FeedSelection selection, List<Item> delivered) {
        count.judge();
        List<Item> expected = new ArrayList<>();
        commands.forEach((index, content) -> {
            for (int event = 1; selection.hasEvents() && event <= eventsOf(content); event++) {
                expected.add(new Item(index, event, content));
            }
            if (selection.hasCommands()) {
                expected.add(new Item(index, 0, content));
            }
        });
        for (int i = 0; i < Math.max(expected.size(), delivered.size()); i++) {
            Item due = i < expected.size() ? expected.get(i) : null;
            Item got = i < delivered.size() ? delivered.get(i) : null;
            if (!Objects.equals(due, got)) {
                fail(reader, "gets " + got + " in the place of " + due);
            }
        }
    }

    private void require(boolean holds, String reader, String what) {
        if (!holds) {
            fail(reader, what);
        }
    }

    public void fail(String reader, String what) {
        throw new Violation(NAME, "the reader " + reader + " " + what, simulation.where());
    }
}
