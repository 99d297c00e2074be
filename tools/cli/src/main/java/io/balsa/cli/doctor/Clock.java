package io.balsa.cli.doctor;

import io.balsa.internal.runtime.ClockAdvice;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;

/** The clock that timeouts look at, and the one that state machines see. */
final class Clock {
    private static final String WHAT = "clock";
    private static final int ROUNDS = 200;
    /** So few that some rounds are not interrupted, on a busy machine too. */
    private static final int READINGS = 1000;

    private static final long SLOW_NS = 250;
    /** No machine that runs this release lives earlier. */
    private static final Instant RELEASE = Instant.parse("2026-01-01T00:00:00Z");

    /** Of one that is kept by NTP a hundredth would be much; leases of locks last seconds. */
    private static final long APART_MS = 1000;

    private Clock() {}

    /**
     * @param others             by how many milliseconds the clocks of members are ahead, by id
     * @param clusterTimeAheadMs as the leader says; 0 when the cluster time follows the clocks
     */
    static Finding look(Map<Integer, Long> others, long clusterTimeAheadMs) {
        if (clusterTimeAheadMs > 0) {
            return Finding.fail(
                    WHAT,
                    "the cluster time is " + ClockAdvice.span(clusterTimeAheadMs)
                            + " ahead of the members' clocks and is frozen, so no key expires",
                    "check that the clocks are right, then run balsa time reset");
        }
        long best = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) {
            long startNs = System.nanoTime();
            long last = startNs;
            for (int i = 0; i < READINGS; i++) {
                last = System.nanoTime();
            }
            best = Math.min(best, (last - startNs) / READINGS);
        }
        return judge(best, Instant.now(), others);
    }

    static Finding judge(long readingNs, Instant now, Map<Integer, Long> others) {
        if (now.isBefore(RELEASE)) {
            return Finding.warn(
                    WHAT, "it is " + now + " here, which is implausible", "set the clock, and keep it right with NTP");
        }
        Map.Entry<Integer, Long> farthest = others.entrySet().stream()
                .max(Comparator.comparingLong(other -> Math.abs(other.getValue())))
                .orElse(null);
        if (farthest != null && Math.abs(farthest.getValue()) >= APART_MS) {
            return Finding.warn(
                    WHAT,
                    String.format(
                            Locale.ROOT,
                            "the clock of node %d is %s this one; keys may expire too early or too late when another"
                                    + " node leads",
                            farthest.getKey(),
                            ClockAdvice.skew(farthest.getValue())),
                    "set the clock that is wrong, and keep all of them right with NTP");
        }
        String found = "reading it takes " + readingNs + " ns";
        return readingNs > SLOW_NS
                ? Finding.warn(
                        WHAT,
                        found + ", and the loop reads it all the time",
                        "let the kernel use the processor's clock (clocksource=tsc), or ask the provider of this"
                                + " virtual machine")
                : Finding.ok(WHAT, found);
    }
}
