package io.balsa.server.doctor;

import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.runtime.FrameFit;
import io.balsa.internal.security.Credentials;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.transport.aeron.AeronTransport;
import java.net.InetSocketAddress;

/** The checks of a file that every node makes as it starts, and that span several modules. */
public final class ConfigChecks {
    private ConfigChecks() {}

    /** Throws what the start would, but opens nothing. */
    public static void run(BalsaConfig config) {
        ChronicleJournal.check(config);
        Credentials.load(config);
        checkPorts(config);
        FrameFit.check(config.section(AeronConfig.class).links().maxFrameLength(), config.limits());
    }

    static void checkPorts(BalsaConfig config) {
        AeronTransport.check(config);
        AdminConfig admin = config.section(AdminConfig.class);
        admin.checkListener(new InetSocketAddress(admin.address(), admin.port()), config.section(SecurityConfig.class));
    }
}
