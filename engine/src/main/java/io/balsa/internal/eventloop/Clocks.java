package io.balsa.internal.eventloop;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Where a loop gets time and chance from; a simulator brings its own.
 *
 * @param monotonic never falls; for every timeout
 * @param wall      for the time in entries
 * @param random    any 64 bits
 * @param alarm     of the thread that turns the loop
 */
public record Clocks(NanoClock monotonic, EpochClock wall, LongSupplier random, Alarm alarm) {
    public Clocks(NanoClock monotonic, EpochClock wall, LongSupplier random) {
        this(monotonic, wall, random, new Alarm());
    }

    /** Those of this machine. */
    public static Clocks ofSystem() {
        return new Clocks(
                SystemNanoClock.INSTANCE,
                SystemEpochClock.INSTANCE,
                () -> ThreadLocalRandom.current().nextLong());
    }
}
