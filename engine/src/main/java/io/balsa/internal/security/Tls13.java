package io.balsa.internal.security;

import java.util.Arrays;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;

/**
 * Makes a connection use TLS 1.3. The JVM's default protocols and cipher suites may have been set for another service, and leave that version
 * without a suite. {@code jdk.tls.disabledAlgorithms} still applies. Call it once the connection's mode is set, because each has its own defaults.
 */
public final class Tls13 {
    private static final String PROTOCOL = "TLSv1.3";
    private static final Set<String> SUITES =
            Set.of("TLS_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256", "TLS_CHACHA20_POLY1305_SHA256");

    private Tls13() {}

    static void enable(SSLEngine engine) {
        engine.setEnabledCipherSuites(suites(engine.getEnabledCipherSuites(), engine.getSupportedCipherSuites()));
        engine.setEnabledProtocols(new String[] {PROTOCOL});
    }

    public static void enable(SSLSocket socket) {
        socket.setEnabledCipherSuites(suites(socket.getEnabledCipherSuites(), socket.getSupportedCipherSuites()));
        socket.setEnabledProtocols(new String[] {PROTOCOL});
    }

    /** Defaults that choose among the suites of TLS 1.3 are kept. */
    private static String[] suites(String[] defaults, String[] supported) {
        String[] offered = Arrays.stream(defaults).anyMatch(SUITES::contains) ? defaults : supported;
        return Arrays.stream(offered).filter(SUITES::contains).toArray(String[]::new);
    }
}
