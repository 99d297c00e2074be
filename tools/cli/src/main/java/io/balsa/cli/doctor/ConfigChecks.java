package io.balsa.cli.doctor;

import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.net.InetSocketAddress;

/** The checks of a file that every node makes as it starts, and that span several modules. Each is the one that the start itself calls. */
public final class ConfigChecks {
    private ConfigChecks() {}

    /** Throws what the start would, but opens nothing. */
    public static void run(BalsaConfig config) {
        ChronicleJournal.checkStart(config);
        Credentials.load(config);
        checkPorts(config);
    }

    static void checkPorts(BalsaConfig config) {
        AeronTransport.check(config);
        AdminConfig admin = config.section(AdminConfig.class);
        admin.checkListener(new InetSocketAddress(admin.address(), admin.port()), config.section(SecurityConfig.class));
    }
}
