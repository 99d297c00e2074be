package io.balsa.config;

import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * {@code balsa.admin}: the admin port. The engine owns these keys, so that a node accepts the files that {@code balsa config check}
 * accepts, with or without {@code balsa-admin}.
 *
 * @param enabled whether there is such a port
 * @param address to listen on
 * @param port    to listen on; 0 for any free one
 * @param names   by which the machine may be asked, besides its addresses and {@code localhost}
 * @param maxConnections   at a time; the oldest idle one is closed for one more
 * @param requestTimeoutNs within which a client has to send its request
 * @hidden Internal, not part of the API.
 */
public record AdminConfig(
        boolean enabled, String address, int port, List<String> names, int maxConnections, long requestTimeoutNs) {
    public AdminConfig {
        names = List.copyOf(names);
        new Rules("balsa.admin")
                .require(!address.isBlank(), "is empty; write an address, such as \"127.0.0.1\"", "address")
                .enforce();
    }

    /**
     * Refuses an admin port that listens beyond loopback without TLS, because its metrics name groups, clients and cursors.
     *
     * @param resolved this address and port
     * @throws IllegalArgumentException with the lines to add
     */
    public void checkListener(InetSocketAddress resolved, SecurityConfig security) {
        if (enabled) {
            security.checkListener("the admin port (balsa.admin.address)", resolved);
        }
    }

    static AdminConfig read(SectionReader in) {
        if (in.text("names").matches(".*[:/*].*")) {
            in.warnOfNoEffect("for a name with a scheme, a port or a wildcard; write the host name alone", "names");
        }
        return new AdminConfig(
                in.flag("enabled"),
                in.host("address"),
                in.integer("port", 0, 65535),
                Arrays.stream(in.text("names").toLowerCase(Locale.ROOT).split("[,\\s]+"))
                        .filter(name -> !name.isEmpty())
                        .toList(),
                in.integer("max-connections", 1, 10_000),
                in.durationNs("request-timeout", TimeUnit.MILLISECONDS.toNanos(10), TimeUnit.HOURS.toNanos(1)));
    }
}
