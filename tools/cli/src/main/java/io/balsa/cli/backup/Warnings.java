package io.balsa.cli.backup;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Passes a warning on unless the same one was passed on recently. Thread safe. */
final class Warnings implements Consumer<String> {
    private final Consumer<String> out;
    private final long pauseNs;
    private final Map<String, Long> shownAtNs = new HashMap<>();

    Warnings(Consumer<String> out, Duration pause) {
        this.out = out;
        this.pauseNs = pause.toNanos();
    }

    @Override
    public synchronized void accept(String warning) {
        long nowNs = System.nanoTime();
        shownAtNs.values().removeIf(atNs -> nowNs - atNs >= pauseNs);
        if (shownAtNs.putIfAbsent(warning, nowNs) == null) {
            out.accept(warning);
        }
    }
}
