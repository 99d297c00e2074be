package io.balsa.config;

import static io.balsa.config.Units.MS;
import static io.balsa.config.Units.US;

/**
 * {@code balsa.loop}: the idle strategy of the event loop.
 *
 * @param profile how the loop idles
 * @param idleSpins idle iterations before a balanced loop sleeps
 * @param idleYields idle iterations before a low-latency loop sleeps
 * @param parkMinNs first and shortest sleep
 * @param parkMaxNs longest sleep of the idle back-off
 * @param parkIdleNs sleep after a second without commands or reads; incoming traffic ends it early
 * @param cpu processor that a low-latency loop is pinned to; -1 for any
 */
public record LoopConfig(
        Profile profile, int idleSpins, int idleYields, long parkMinNs, long parkMaxNs, long parkIdleNs, int cpu) {
    private static final int MAX_TURNS = 1_000_000_000;
    private static final int MAX_CPU = 4095;

    /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
    public LoopConfig {
        new Rules("balsa.loop")
                .require(idleSpins >= 0, "must not be negative", "idle-spins")
                .require(idleYields >= 0, "must not be negative", "idle-yields")
                .require(parkMinNs > 0, "must be positive", "park-min")
                .require(
                        parkMaxNs >= parkMinNs,
                        "must be at least park-min, " + Quantities.formatNs(parkMinNs) + "; raise it",
                        "park-max",
                        "park-min")
                .require(
                        parkIdleNs >= parkMaxNs,
                        "must be at least park-max, " + Quantities.formatNs(parkMaxNs) + "; raise it",
                        "park-idle",
                        "park-max")
                .require(
                        cpu < 0 || profile == Profile.LOW_LATENCY,
                        "pins only a low-latency loop; set profile = low-latency, or cpu = -1",
                        "cpu",
                        "profile")
                .enforce();
    }

    /** A copy whose {@code parkIdleNs} is at most {@code ns}, but not less than {@code parkMaxNs}. */
    public LoopConfig idleAtMost(long ns) {
        return toBuilder().parkIdleNs(Math.clamp(ns, parkMaxNs, parkIdleNs)).build();
    }

    static LoopConfig read(SectionReader in) {
        Profile profile = in.choice("profile", Profile.class);
        if (profile == Profile.LOW_LATENCY) {
            in.warnOfNoEffect("with profile = low-latency; set idle-yields instead", "idle-spins");
        } else {
            in.warnOfNoEffect("without profile = low-latency; set idle-spins instead", "idle-yields");
        }
        return new LoopConfig(
                profile,
                in.integer("idle-spins", 0, MAX_TURNS),
                in.integer("idle-yields", 0, MAX_TURNS),
                in.durationNs("park-min", US, 100 * MS),
                in.durationNs("park-max", US, 100 * MS),
                in.durationNs("park-idle", US, 100 * MS),
                in.integer("cpu", -1, MAX_CPU));
    }

    /** A builder with the defaults of {@code reference.conf}. */
    public static Builder builder() {
        return Builder.DEFAULTS.toBuilder();
    }

    /** A builder with these values. */
    public Builder toBuilder() {
        return new Builder(profile)
                .idleSpins(idleSpins)
                .idleYields(idleYields)
                .parkMinNs(parkMinNs)
                .parkMaxNs(parkMaxNs)
                .parkIdleNs(parkIdleNs)
                .cpu(cpu);
    }

    /** How the loop idles. With every profile it is a virtual thread on a carrier thread of its own. */
    public enum Profile {
        /** Sleeps soon. */
        BALANCED,
        /** Stays awake for long, and may be pinned. */
        LOW_LATENCY,
        /** The same as {@link #BALANCED}. */
        VIRTUAL
    }

    /** Builds a {@link LoopConfig}. Each method sets the component of the same name. */
    public static final class Builder {
        private static final LoopConfig DEFAULTS = read(SectionReader.ofDefaults("engine", "balsa.loop"));

        private Profile profile;
        private int idleSpins;
        private int idleYields;
        private long parkMinNs;
        private long parkMaxNs;
        private long parkIdleNs;
        private int cpu;

        private Builder(Profile profile) {
            this.profile = profile;
        }

        public Builder profile(Profile value) {
            profile = value;
            return this;
        }

        public Builder idleSpins(int value) {
            idleSpins = value;
            return this;
        }

        public Builder idleYields(int value) {
            idleYields = value;
            return this;
        }

        public Builder parkMinNs(long value) {
            parkMinNs = value;
            return this;
        }

        public Builder parkMaxNs(long value) {
            parkMaxNs = value;
            return this;
        }

        public Builder parkIdleNs(long value) {
            parkIdleNs = value;
            return this;
        }

        public Builder cpu(int value) {
            cpu = value;
            return this;
        }

        /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
        public LoopConfig build() {
            return new LoopConfig(profile, idleSpins, idleYields, parkMinNs, parkMaxNs, parkIdleNs, cpu);
        }
    }
}
