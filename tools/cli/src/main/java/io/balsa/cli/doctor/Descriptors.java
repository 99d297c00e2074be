package io.balsa.cli.doctor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.balsa.cli.survey.RedisSettings;
import io.balsa.config.BalsaConfig;
import java.lang.management.ManagementFactory;

/** How many files and sockets a process may have open. */
final class Descriptors {
    private static final String WHAT = "descriptors";
    /** Of a node without clients, with room to spare. */
    private static final int OF_A_NODE = 128;

    private Descriptors() {}

    static Finding look(BalsaConfig config) {
        RedisSettings redis = RedisSettings.of(config);
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? judge(system.getMaxFileDescriptorCount(), redis.isSet() ? redis.maxConnections() : 0)
                : Finding.ok(WHAT, "this system reports no limit");
    }

    static Finding judge(long limit, int clients) {
        String found = "a process may have " + limit + " files and sockets open";
        String remedy = "raise ulimit -n (LimitNOFILE of systemd) to " + (OF_A_NODE + clients)
                + (clients == 0 ? "" : ", or lower balsa.server.max-connections");
        if (limit < OF_A_NODE) {
            return Finding.fail(WHAT, found, remedy);
        }
        return limit < OF_A_NODE + clients
                ? Finding.warn(WHAT, found + ", too few for " + clients + " clients", remedy)
                : Finding.ok(WHAT, found);
    }
}
