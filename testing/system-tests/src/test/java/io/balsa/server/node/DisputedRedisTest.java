package io.balsa.server.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.journal.ChronicleJournal;
import io.balsa.redis.RedisServer;
import io.balsa.redis.ServerConfig;
import io.balsa.redis.store.KeyValueStore;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rule 53 on the Redis port: two real nodes store different values, and only the leader's is ever seen. */
@Tag("thorough")
class DisputedRedisTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    private record Member(RaftNode node, int port) {
        String say(String line) throws IOException {
            try (Socket socket = new Socket("127.0.0.1", port)) {
                socket.setSoTimeout((int) PATIENCE.toMillis());
                socket.getOutputStream().write((line + "\r\n").getBytes(ISO_8859_1));
                socket.shutdownOutput();
                return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            }
        }
    }

    /** The command with each {@code @} replaced by the node's id. */
    private record Misread(Command command, DirectBuffer buffer) implements Command {
        static Misread of(Command command, int id) {
            byte[] bytes = new byte[command.length()];
            command.buffer().getBytes(command.offset(), bytes);
            String text = new String(bytes, ISO_8859_1).replace("node@", "node" + id);
            return new Misread(command, new UnsafeBuffer(text.getBytes(ISO_8859_1)));
        }

        @Override
        public long index() {
            return command.index();
        }

        @Override
        public long term() {
            return command.term();
        }

        @Override
        public long clusterTimeMs() {
            return command.clusterTimeMs();
        }

        @Override
        public long session() {
            return command.session();
        }

        @Override
        public long sequence() {
            return command.sequence();
        }

        @Override
        public int offset() {
            return 0;
        }

        @Override
        public int length() {
            return buffer.capacity();
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void theOtherSideNeitherShowsNorSpreadsItsValues() throws IOException {
        List<Integer> ports = FreePorts.udp(2);
        List<Member> members = List.of(start(1, ports), start(2, ports));
        for (Member member : members) {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> member.say("EVAL \"return redis.call('incr', 'n')\" 0")
                            .startsWith(":"));
        }
        assertThat(members.getFirst().say("SET key node@")).isEqualTo("+OK\r\n");
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> members.stream()
                        .allMatch(member -> member.node.status().divergence().state() == State.DISPUTED));
        int leaderId = members.getFirst().node.status().role() == RoleName.LEADER ? 1 : 2;
        Member leader = members.get(leaderId - 1);
        Member other = members.get(2 - leaderId);
        String value = "$5\r\nnode" + leaderId + "\r\n";
        String read = "EVAL \"return redis.call('get', KEYS[1])\" 1 key";

        assertThat(other.say("GET key")).isEqualTo(value);
        assertThat(other.say("SET key node@ GET")).isEqualTo(value);
        assertThat(other.say("MULTI\r\nGET key\r\nINCR n\r\nEXEC")).contains(value);
        assertThat(leader.say(read)).isEqualTo(value);
        assertThat(other.say(read)).startsWith("-TRYAGAIN").contains("differs from the leader's");
        assertThat(other.say("EVAL \"redis.call('set', KEYS[2], redis.call('get', KEYS[1]))\" 2 key copy"))
                .startsWith("-TRYAGAIN");
        assertThat(leader.say("EXISTS copy")).isEqualTo(":0\r\n");

        assertThat(other.say("ACL SETUSER node@ on nopass +@all ~*")).isEqualTo("+OK\r\n");
        assertThat(other.say("AUTH node" + (3 - leaderId) + " any")).doesNotContain("+OK");
    }

    private Member start(int id, List<Integer> ports) throws IOException {
        String settings = """
            balsa.cluster.name = disputed
            balsa.cluster.members = [{ id = 1, address = "127.0.0.1:%d" }, { id = 2, address = "127.0.0.1:%d" }]
            balsa.node.id = %d
            balsa.journal.directory = "%s"
            balsa.raft.election-timeout = 4s
            balsa.divergence.check-interval = 200ms
            balsa.server { port = 0, farewell = 0s }
            """.formatted(ports.get(0), ports.get(1), id, directory.resolve("node-" + id));
        BalsaConfig config = BalsaConfig.parse(settings, "dispute");
        ServerConfig server = config.section(ServerConfig.class);
        KeyValueStore store = new KeyValueStore(config.limits().maxResultLength(), server.maxScan());
        NodeNews news = new NodeNews(id);
        Credentials credentials = Credentials.open(config);
        opened.push(credentials);
        RaftNode node = RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(misreading(store, id))
                .listener(news)
                .start();
        opened.push(node);
        var replicated = new ReplicatedNode(
                node, news, new Home(config), store, config.limits().maxCommandLength(), credentials);
        RedisServer port = RedisServer.open(server, replicated, store::keyspace, store::roster, store.occupancy());
        opened.push(port);
        return new Member(node, port.address().getPort());
    }

    private static StateMachine misreading(KeyValueStore store, int id) {
        return (StateMachine) Proxy.newProxyInstance(
                StateMachine.class.getClassLoader(), new Class<?>[] {StateMachine.class}, (_, method, arguments) -> {
                    if (method.getName().equals("apply")) {
                        arguments[0] = Misread.of((Command) arguments[0], id);
                    }
                    return method.invoke(store, arguments);
                });
    }
}
