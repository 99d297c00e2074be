package io.balsa.server.host;

import io.balsa.RaftHost;
import io.balsa.admin.AdminServer;
import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;

/** What {@code balsa host} runs, in the JVM of a test. */
public record RunningHost(RaftHost host, AdminServer admin) implements AutoCloseable {
    public static RunningHost start(BalsaConfig config) throws IOException {
        RaftHost host = KvHost.builder(config).start();
        try {
            return new RunningHost(host, AdminServer.open(host));
        } catch (IOException | RuntimeException e) {
            host.close();
            throw e;
        }
    }

    public InetSocketAddress adminAddress() {
        return Objects.requireNonNull(admin.address());
    }

    @Override
    public void close() {
        host.close();
        admin.close();
    }
}
