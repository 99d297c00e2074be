package io.balsa.transport.aeron;

import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.warmup.provider.WarmUpTransport;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;

/**
 * Provides the warm-up with transports. Found by {@code ServiceLoader}.
 *
 * @hidden Internal, not part of the API.
 */
public final class AeronWarmUp implements WarmUpTransport {
    @Override
    public String settings(BalsaConfig real, boolean usesNetworkMtu) {
        AeronConfig config = real.section(AeronConfig.class);
        // An external driver may carry real traffic. A dedicated one is reached through the same code.
        String driver = config.driver().mode() == AeronConfig.DriverMode.EXTERNAL
                ? "driver { mode = dedicated, directory = \"\" }"
                : "";
        return """
            balsa.transport {
              udp { bind-address = "", loopback-mtu = %s }
              links.term-length = 512KiB
              driver.idle = backoff
              %s
            }
            """.formatted(usesNetworkMtu ? config.udp().mtu() : config.udp().loopbackMtu(), driver);
    }

    @Override
    public Transport open(NodeIdentity identity, BalsaConfig config) {
        return AeronTransport.open(identity, config);
    }

    @Override
    public ClientTransport openClient(BalsaConfig config) {
        return AeronClientTransport.open(config.section(AeronConfig.class));
    }

    @Override
    public boolean usesTls(ClientTransport real) {
        return real instanceof AeronClientTransport aeron
                && aeron.linkSecurity().config.security().mode() != SecurityConfig.Mode.OFF;
    }
}
