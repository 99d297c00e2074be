package io.balsa.server.admin;

import io.balsa.config.Rules;
import java.util.List;

/**
 * {@code balsa.admin}: where monitoring asks.
 *
 * @param enabled whether there is such a port
 * @param address to listen on
 * @param port    to listen on; 0 for any free one
 * @param names   by which the machine may be asked, besides its addresses and {@code localhost}
 * @param maxConnections   at a time; the oldest idle one is closed for one more
 * @param requestTimeoutNs within which a client has to send its request
 */
public record AdminConfig(
        boolean enabled, String address, int port, List<String> names, int maxConnections, long requestTimeoutNs) {
    /** With the limits of {@code reference.conf}. */
    public AdminConfig(boolean enabled, String address, int port, List<String> names) {
        this(enabled, address, port, names, 64, 10_000_000_000L);
    }

    public AdminConfig {
        names = List.copyOf(names);
        new Rules("balsa.admin")
                .require(!address.isBlank(), "is empty; write an address, such as \"127.0.0.1\"", "address")
                .enforce();
    }
}
