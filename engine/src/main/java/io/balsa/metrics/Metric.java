package io.balsa.metrics;

import java.util.Map;

/**
 * One counter or gauge of a node. Names follow Micrometer's convention: words separated by dots, without the unit.
 *
 * @param kind counter or gauge
 * @param name for example {@code balsa.member.lag}
 * @param unit base unit: {@code seconds}, {@code bytes}, or empty for a count
 * @param help a one-sentence description
 * @param tags what distinguishes it from other metrics of the same name, for example {@code member=3}
 * @param value the current value
 */
public record Metric(Kind kind, String name, String unit, String help, Map<String, String> tags, double value) {
    /** The type of a metric. */
    public enum Kind {
        /** Only increases, from 0 at the start of the node. */
        COUNTER,
        /** Can increase and decrease. */
        GAUGE
    }

    public Metric {
        tags = Map.copyOf(tags);
    }
}
