package io.balsa.config;

import java.util.concurrent.TimeUnit;

/**
 * {@code balsa.slow-commits}. {@code reference.conf} explains the keys.
 *
 * @param thresholdNs 0 for no reports
 * @hidden Internal, not part of the API.
 */
public record SlowCommitConfig(long thresholdNs, long logIntervalNs) {
    static SlowCommitConfig read(SectionReader in) {
        long hourNs = TimeUnit.HOURS.toNanos(1);
        return new SlowCommitConfig(in.durationNs("threshold", 0, hourNs), in.durationNs("log-interval", 0, hourNs));
    }
}
