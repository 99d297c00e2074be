package io.balsa.memory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.ErrorReply;
import io.balsa.cli.client.RedisClient;
import io.balsa.harness.CappedCluster;
import io.balsa.harness.CleanUp;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pipelines with long replies on the Redis port, with heaps of 256 MiB. At worst their calls fail, or their connections close. */
@Tag("thorough")
class RedisRepliesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int PIPELINE = 100;
    private static final String VALUE = "x".repeat(500_000);

    /** Their replies have 500 KB, once {@link #grow} has run. */
    private static final List<String> LONG_REPLIES = List.of(
            "GET k\r\n",
            "LRANGE list 0 -1\r\n",
            "GETEX k PERSIST\r\n",
            "MULTI\r\nGET k\r\nINCR n\r\nEXEC\r\n",
            "EVAL \"redis.call('INCR', KEYS[2]) return redis.call('GET', KEYS[1])\" 2 k n\r\n");

    @SuppressWarnings("NullAway.Init") // each test starts it
    private LocalCluster cluster;

    private NodeProcess start(int size) throws IOException {
        List<String> flags = TestNodes.flags(CappedCluster.EXIT_ON_FULL_HEAP);
        cluster = CleanUp.later(LocalCluster.create("replies", size, "", flags));
        cluster.startAll();
        return cluster.awaitLeader(PATIENCE);
    }

    @Test
    void longRepliesThatAreReadOrNot() throws Exception {
        grow(start(3));
        for (NodeProcess node : cluster.nodes()) {
            for (String request : LONG_REPLIES) {
                send(connect(node), request.repeat(PIPELINE));
            }
        }
        for (NodeProcess node : cluster.nodes()) {
            for (String request : LONG_REPLIES) {
                try (Socket socket = connect(node)) {
                    send(socket, request.repeat(PIPELINE) + "QUIT\r\n");
                    drain(socket);
                }
            }
        }

        assertAllServe();
    }

    @Test
    void aPipelineOfGetset() throws Exception {
        NodeProcess follower = followerOf(start(3));
        try (RedisClient client = follower.connect(PATIENCE)) {
            for (int i = 0; i < 400; i++) {
                client.send("GETSET", "k", VALUE);
                if (i >= 40) {
                    client.flush();
                    Object reply = client.receive();
                    assertThat(reply == null || reply instanceof ErrorReply || reply.equals(VALUE))
                            .isTrue();
                }
            }
        }

        assertAllServe();
    }

    @Test
    void idleConnectionsThatOnceHadALongCommand() throws Exception {
        NodeProcess node = start(1);
        for (int i = 0; i < 400; i++) {
            RedisClient client = CleanUp.later(node.connect(PATIENCE));
            assertThat(client.call("SET", "k", VALUE)).isEqualTo("OK");
            assertThat(client.call("GETRANGE", "k", "0", "99999")).isEqualTo(VALUE.substring(0, 100_000));
        }

        assertAllServe();
    }

    @Test
    void longTransactionsBehindRepliesThatAreNotRead() throws Exception {
        NodeProcess node = start(1);
        grow(node);
        Socket socket = connect(node);
        send(socket, "GET k\r\n".repeat(40));
        for (int i = 0; i < 300; i++) {
            send(socket, "MULTI\r\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$500000\r\n" + VALUE + "\r\nEXEC\r\n");
        }

        assertAllServe();
    }

    @Test
    void scriptsOfManyClientsThatDoNotRead() throws Exception {
        NodeProcess node = start(1);
        grow(node);
        for (int i = 0; i < 300; i++) {
            send(connect(node), "EVAL \"return redis.call('GET', KEYS[1])\" 1 k\r\n".repeat(20) + "INCR done\r\n");
        }

        // A client is closed only if enough of its scripts find memory. Otherwise it gets short errors to the end.
        try (RedisClient client = node.connect(PATIENCE)) {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> node.logTail().contains("closing client") || "300".equals(client.call("GET", "done")));
        }
        assertAllServe();
    }

    @Test
    void aFullStoreUnderLongReplies() throws Exception {
        NodeProcess node = start(1);
        grow(node);
        try (RedisClient client = node.connect(PATIENCE)) {
            Object reply = "OK";
            for (int i = 0; "OK".equals(reply); i++) {
                reply = client.call("SET", "filler" + i, VALUE);
            }
            assertThat(reply).isInstanceOf(ErrorReply.class).asString().contains("OOM");
            assertThat(client.call("DEL", "filler0", "filler1")).isEqualTo(2L);
        }
        for (int i = 0; i < 4; i++) {
            for (String request : LONG_REPLIES) {
                send(connect(node), request.repeat(PIPELINE));
            }
        }
        try (Socket socket = connect(node)) {
            send(socket, "GETEX k PERSIST\r\n".repeat(4 * PIPELINE) + "QUIT\r\n");
            drain(socket);
        }

        assertAllServe();
    }

    private NodeProcess followerOf(NodeProcess leader) {
        return cluster.node(leader.id() % 3 + 1);
    }

    private static void drain(Socket socket) throws IOException {
        try {
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketException closedForOutput) {
            assertThat(closedForOutput).hasMessageContaining("reset");
        }
    }

    private static void grow(NodeProcess node) throws IOException {
        try (RedisClient client = node.connect(PATIENCE)) {
            assertThat(client.call("SET", "k", VALUE)).isEqualTo("OK");
            // A new cluster refuses lists until all members have reported their versions.
            Awaitility.await().atMost(PATIENCE).until(() -> client.call("RPUSH", "list", VALUE) instanceof Long);
        }
    }

    private void assertAllServe() throws IOException {
        for (NodeProcess node : cluster.nodes()) {
            cluster.await("a write on " + node.id(), PATIENCE, () -> takesWrite(node));
        }
        assertThat(cluster.nodes())
                .allSatisfy(
                        node -> assertThat(node.isRunning()).as(node::logTail).isTrue());
    }

    private static boolean takesWrite(NodeProcess node) {
        assertThat(node.isRunning()).as(node::logTail).isTrue();
        try (RedisClient client = node.connect(PATIENCE)) {
            return !(client.call("INCR", "alive") instanceof ErrorReply);
        } catch (IOException closed) {
            return false;
        }
    }

    private static Socket connect(NodeProcess node) throws IOException {
        Socket socket = CleanUp.later(new Socket());
        socket.connect(node.address());
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    private static void send(Socket socket, String requests) throws IOException {
        socket.getOutputStream().write(requests.getBytes(US_ASCII));
    }
}
