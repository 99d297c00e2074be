package io.balsa.internal.replay;

import io.balsa.config.BalsaConfig;
import io.balsa.config.LimitsConfig;
import io.balsa.config.SessionConfig;

/** The settings of a node that bound the results and messages of its state machine. */
public record Limits(int maxResultLength, SessionConfig sessions) {
    public static final Limits DEFAULT =
            new Limits(LimitsConfig.builder().build().maxResultLength(), SessionConfig.DEFAULT);

    /** For the catalogue, which sends no messages. */
    static final Limits NONE = new Limits(Integer.MAX_VALUE, SessionConfig.DEFAULT);

    public static Limits of(BalsaConfig config) {
        return new Limits(config.limits().maxResultLength(), config.sessions());
    }
}
