package io.balsa.journal.scrub;

import io.balsa.config.ConfigSection;
import io.balsa.config.SectionReader;

/**
 * {@code balsa.scrub}.
 *
 * @param rate bytes per second; 0 turns scrubbing off
 * @param intervalNs the pause between two passes
 */
public record ScrubConfig(long rate, long intervalNs) {
    private static final long MS = 1_000_000;
    private static final long YEAR_NS = 365 * 86_400_000L * MS;

    /** The defaults of {@code reference.conf}. */
    public static final ScrubConfig DEFAULT = read(SectionReader.ofDefaults("journal", "balsa.scrub"));

    private static ScrubConfig read(SectionReader in) {
        return new ScrubConfig(in.bytes("rate", 0, 1L << 40), in.durationNs("interval", 10 * MS, YEAR_NS));
    }

    /** Reads the section. */
    public static final class Section implements ConfigSection<ScrubConfig> {
        @Override
        public String path() {
            return "balsa.scrub";
        }

        @Override
        public Class<ScrubConfig> type() {
            return ScrubConfig.class;
        }

        @Override
        public ScrubConfig read(SectionReader in) {
            return ScrubConfig.read(in);
        }
    }
}
