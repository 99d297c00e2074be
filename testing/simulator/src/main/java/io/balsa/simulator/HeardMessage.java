package io.balsa.simulator;

import io.balsa.simulator.machine.SimHistory;
import java.util.List;

/**
 * A message that a process has heard.
 *
 * @param number as the state machine counts the messages to that session
 * @param index of the entry that has sent it
 * @param histories one of them has sent it
 * @hidden Internal, not part of the API.
 */
public record HeardMessage(long session, long number, long index, List<SimHistory> histories) {
    static final HeardMessage NONE = new HeardMessage(0, 0, 0, List.of());

    @Override
    public String toString() {
        return "message " + number + " to session " + session + " of index " + index;
    }
}
