package io.balsa.redis;

import com.sun.management.UnixOperatingSystemMXBean;
import io.balsa.spi.Loggers;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/**
 * How many clients there may be at a time: as many as the configuration says, unless the process may not open so many files
 * and connections, or its heap has no room for them.
 */
final class Places {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.server");
    /** For the files that the journal opens later, for links to other nodes, and for a client that is told there is no place. */
    static final int KEPT_DESCRIPTORS = 32;

    private Places() {}

    /** @throws IOException when there would be none; the message says what to do */
    static int of(ServerConfig config, long clientBytes) throws IOException {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? of(config, clientBytes, system.getOpenFileDescriptorCount(), system.getMaxFileDescriptorCount())
                : of(config, clientBytes, 0, Long.MAX_VALUE);
    }

    /** @throws IOException when no client could be served */
    static int of(ServerConfig config, long clientBytes, long open, long limit) throws IOException {
        int wanted = config.maxConnections();
        long needed = open + KEPT_DESCRIPTORS + wanted;
        long free = limit - open - KEPT_DESCRIPTORS;
        long fitsHeap = Math.max(1, clientBytes / ClientMemory.OF_A_CONNECTION);
        if (free < 1) {
            throw new IOException(
                    "this process may have " + limit + " files and connections open, which leaves none for"
                            + " clients: raise that limit (ulimit -n, LimitNOFILE of systemd) to " + needed);
        }
        if (free < Math.min(wanted, fitsHeap)) {
            tell(
                    free,
                    "this process may have no more than " + limit
                            + " files and connections open; raise that limit (ulimit -n, LimitNOFILE of systemd) to "
                            + needed);
        } else if (fitsHeap < wanted) {
            tell(fitsHeap, "the heap has no room for more; give it more with -Xmx");
        }
        return (int) Math.min(wanted, Math.min(free, fitsHeap));
    }

    private static void tell(long places, String why) {
        LOG.log(
                System.Logger.Level.WARNING,
                "only {0} clients at a time, fewer than balsa.server.max-connections: {1}",
                Long.toString(places),
                why);
    }
}
