package io.balsa.metrics;

import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The distribution of a duration since the node started.
 *
 * @param name as in {@link Metric}
 * @param help what was timed, in one sentence
 * @param tags as in {@link Metric}
 * @param histogram nanoseconds, with a precision of 1 %; a copy that the caller owns
 */
public record Durations(String name, String help, Map<String, String> tags, Histogram histogram) {
    public Durations {
        tags = Map.copyOf(tags);
    }
}
