package io.balsa.internal.runtime;

import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;

/** Reports an admin port that is configured, but that this program cannot open. */
public final class AdminModule {
    private AdminModule() {}

    public static void warnIfMissing(BalsaConfig config) {
        AdminConfig admin = config.section(AdminConfig.class);
        if (admin.enabled()
                && admin.port() != 0
                && AdminModule.class.getClassLoader().getResource("io/balsa/admin/AdminServer.class") == null) {
            NodeThreads.LOG.log(
                    System.Logger.Level.WARNING,
                    "balsa.admin.port is set, but nothing will listen there: add the dependency io.balsa:balsa-admin"
                            + " and call AdminServer.open; see docs/metrics.md");
        }
    }
}
