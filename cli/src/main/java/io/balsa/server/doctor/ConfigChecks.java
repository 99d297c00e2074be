package io.balsa.server.doctor;

import io.balsa.config.BalsaConfig;
import io.balsa.internal.runtime.FrameFit;
import io.balsa.internal.security.Credentials;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronConfig;

/** The checks of a file that every node makes as it starts, and that span several modules. */
public final class ConfigChecks {
    private ConfigChecks() {}

    /** Throws what the start would, but opens nothing. */
    public static void run(BalsaConfig config) {
        ChronicleJournal.check(config);
        Credentials.load(config);
        FrameFit.check(config.section(AeronConfig.class).links().maxFrameLength(), config.limits());
    }
}
