package io.balsa.server.cluster;

import io.balsa.cli.client.ClientTls;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.process.ChildProcess;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.NodeInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One server node of a local cluster, and the process that runs it. */
public final class NodeProcess extends ChildProcess {
    private static final Duration INFO_TIMEOUT = Duration.ofSeconds(2);

    private final int id;
    private final int port;
    private final ClientTls tls;

    NodeProcess(int id, int port, List<String> command, Path log, ClientTls tls) {
        super("node " + id, command, log);
        this.id = id;
        this.port = port;
        this.tls = tls;
    }

    public int id() {
        return id;
    }

    /** Where it speaks the Redis protocol. */
    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    protected Process launch(ProcessBuilder builder, ProcessBuilder.Redirect toLog) throws IOException {
        builder.environment().putIfAbsent("BALSA_LOG_LEVEL", "INFO");
        return builder.redirectErrorStream(true).redirectOutput(toLog).start();
    }

    public RedisClient connect(Duration patience) throws IOException {
        return new RedisClient(address(), patience, tls);
    }

    /** What the node says of itself; null when it does not answer. */
    public @Nullable NodeInfo info() {
        return isRunning() ? Inquiry.at(address(), INFO_TIMEOUT, tls).info() : null;
    }
}
