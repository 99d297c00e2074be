package io.balsa.simulator.cli;

/**
 * Configures the log of the JDK to tell nothing: a simulated node logs what a real one would, and its faults are meant. The log makes one by
 * its name.
 */
public final class Silence {
    public Silence() {}
}
