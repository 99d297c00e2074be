package io.balsa.benchmarks.load;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code bench load} that only a sweep has. Filled in by picocli, then only read. */
final class SweepOptions {
    private static final List<Double> DEFAULT_SHARES = List.of(0.2, 0.5, 0.8, 1.0, 2.0, 5.0, 10.0);
    private static final int MAX_SHARE = 1000;
    private static final int DEFAULT_TIMEOUT_MS = 5000;

    /** Below the time for which a {@link Sender} waits for an outcome. */
    private static final int MAX_TIMEOUT_MS = 20_000;

    private static final int DEFAULT_RECOVERY_S = 60;

    @Option(
            names = "--sweep",
            description = "For balsa and aeron: measures the capacity with a closed loop, then offers shares of it, and"
                    + " reports the calls answered in time, the failures, a bystander and the recovery. The peer runs"
                    + " with its default timeouts.")
    private boolean isOn;

    @Option(
            names = "--shares",
            split = ",",
            paramLabel = "FACTOR",
            description =
                    "With --sweep: the offered rates, as multiples of the capacity (default: 0.2,0.5,0.8,1,2,5,10).")
    private List<Double> shares = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "MILLIS",
            description = "With --sweep: the time within which a call must be answered (default: 5000).")
    private @Nullable Integer timeoutMs;

    @Option(
            names = "--recovery",
            paramLabel = "SECONDS",
            description = "With --sweep: if calls still fail so long after a rate has dropped to half the capacity, the"
                    + " next rate gets a new cluster (default: 60).")
    private @Nullable Integer recoveryS;

    void check() {
        if (!isOn && (!shares.isEmpty() || timeoutMs != null || recoveryS != null)) {
            throw new IllegalArgumentException("--shares, --timeout and --recovery need --sweep");
        }
        if (!shares().stream().allMatch(share -> share > 0 && share <= MAX_SHARE)) {
            throw new IllegalArgumentException("--shares are above 0 and at most " + MAX_SHARE + ", not " + shares);
        }
        if (timeout().toMillis() < 1 || timeout().toMillis() > MAX_TIMEOUT_MS) {
            throw new IllegalArgumentException("--timeout is 1 to " + MAX_TIMEOUT_MS + " ms, not " + timeoutMs);
        }
        if (recoveryLimit().compareTo(timeout()) <= 0) {
            throw new IllegalArgumentException(
                    "--recovery must be longer than --timeout, because calls in flight can fail for that long");
        }
    }

    boolean isOn() {
        return isOn;
    }

    List<Double> shares() {
        return shares.isEmpty() ? DEFAULT_SHARES : shares;
    }

    Duration timeout() {
        return Duration.ofMillis(timeoutMs == null ? DEFAULT_TIMEOUT_MS : timeoutMs);
    }

    Duration recoveryLimit() {
        return Duration.ofSeconds(recoveryS == null ? DEFAULT_RECOVERY_S : recoveryS);
    }
}
