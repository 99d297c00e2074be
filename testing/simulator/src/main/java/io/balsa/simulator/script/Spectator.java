package io.balsa.simulator.script;

import io.balsa.simulator.Simulation;
import java.util.List;

/** Watches a {@link Scenario} while it is played. */
public interface Spectator {
    /** Sees nothing. */
    Spectator NOBODY = new Spectator() {};

    /** A cluster is about to begin: nothing has happened in it, and every checker watches. */
    default void onCluster(Simulation simulation) {}

    /**
     * A command was executed.
     *
     * @param number  of its line, from 1
     * @param text    of its line
     * @param fromNs  virtual time of its cluster when it began; 0 for the command that makes the cluster
     * @param toNs    the same when it ended
     * @param printed its output
     */
    default void onLine(int number, String text, long fromNs, long toNs, List<String> printed) {}
}
