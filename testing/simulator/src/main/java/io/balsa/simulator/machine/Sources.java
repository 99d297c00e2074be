package io.balsa.simulator.machine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The histories from which a process can have an answer. The process of a node has only its own.
 *
 * @param heard those of which it has ever taken a frame
 * @param replied those of which it has taken replies to calls, since the time in question
 */
public record Sources(List<SimHistory> heard, List<SimHistory> replied) {
    public static final Sources NONE = new Sources(List.of(), List.of());

    public static Sources of(SimHistory only) {
        return new Sources(List.of(only), List.of(only));
    }

    /** Null unless exactly one history has replied. */
    public @Nullable SimHistory soleReplier() {
        return replied.size() == 1 ? replied.getFirst() : null;
    }
}
