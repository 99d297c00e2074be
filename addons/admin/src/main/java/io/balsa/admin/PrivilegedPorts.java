package io.balsa.admin;

import io.balsa.api.Member;
import io.balsa.config.Address;
import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Asks Linux which ports this process may open. A failed bind has no error number in Java, and its message is in the system's language. */
final class PrivilegedPorts {
    private static final long CAP_NET_BIND_SERVICE = 1L << 10;
    private static final String CAPABILITIES = "CapEff:";
    private static final int MAX_PORT = 65_535;

    private PrivilegedPorts() {}

    /** Whether the configuration has a port that this process may not open. False if the system does not say. */
    static boolean isAnyDenied(BalsaConfig config) {
        Member self = config.cluster().initialMembers().find(config.cluster().nodeId());
        AdminConfig admin = config.section(AdminConfig.class);
        int first = firstAllowed();
        return IntStream.of(
                        self == null ? 0 : Address.parse(self.address()).port(),
                        admin.enabled() ? admin.port() : 0,
                        // 0 in a program without the Redis server.
                        config.reader("balsa.server")
                                .map(server -> server.integer("port", 0, MAX_PORT))
                                .orElse(0))
                .anyMatch(port -> port > 0 && port < first);
    }

    private static int firstAllowed() {
        try {
            boolean isCapable = read("/proc/self/status").stream()
                    .filter(line -> line.startsWith(CAPABILITIES))
                    .mapToLong(line -> Long.parseUnsignedLong(
                            line.substring(CAPABILITIES.length()).strip(), 16))
                    .anyMatch(set -> (set & CAP_NET_BIND_SERVICE) != 0);
            return isCapable
                    ? 0
                    : Integer.parseInt(read("/proc/sys/net/ipv4/ip_unprivileged_port_start")
                            .getFirst());
        } catch (IOException otherSystem) {
            return 0;
        }
    }

    private static List<String> read(String file) throws IOException {
        return Files.readAllLines(Path.of(file), StandardCharsets.ISO_8859_1);
    }
}
