package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One client and many groups, over real UDP and real journals. */
@Timeout(180)
@Tag("thorough")
class HostClientTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] ONE = {1};
    private static final int GROUPS = 30;

    @TempDir
    Path directory;

    private final List<RaftHost> hosts = new ArrayList<>();
    private final AtomicInteger links = new AtomicInteger();
    private final Lines sharedInstance = new Lines(List.of());
    private final List<String> sharedList = new ArrayList<>();
    private List<String> addresses = List.of();

    record Text(List<String> lines) {}

    private static final class Lines extends TypedStateMachine<String, String, Boolean, Text> {
        static final Protocol<String, String, Boolean> PROTOCOL =
                Protocol.binary(String.class, String.class, Boolean.class);

        Lines(List<String> lines) {
            super(PROTOCOL, Text.class, new Text(lines));
        }

        @Override
        protected Boolean apply(String line, Command entry) {
            return state.lines().add(line);
        }

        @Override
        protected Boolean query(String line) {
            return state.lines().contains(line);
        }
    }

    private static final class Counter implements StateMachine {
        private long value;

        @Override
        public void apply(Command command, ResultWriter result) {
            if (command.length() == 0) {
                throw new IllegalArgumentException("poison");
            }
            result.putLong(++value);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(value);
        }
    }

    @AfterEach
    void close() {
        hosts.parallelStream().forEach(RaftHost::close);
    }

    @Test
    void allGroupsAreReachedOverOneLinkForEachHostAcrossARestart() throws IOException {
        addresses = FreePorts.udp(3).stream().map(port -> "127.0.0.1:" + port).toList();
        IntStream.rangeClosed(1, 3).forEach(id -> hosts.add(start(id)));
        IntStream.range(0, GROUPS)
                .mapToObj(i -> hosts.getFirst().createGroup("g" + i, "counter"))
                .toList()
                .forEach(CompletableFuture::join);

        List<RaftClient> groups;
        try (RaftHostClient client = RaftHostClient.start(settings())) {
            groups = client.groups().join().stream()
                    .map(group -> client.group(group.name()).join())
                    .toList();
            assertThat(groups).hasSize(GROUPS);
            addToAll(groups, 1);
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> hosts.getFirst().status().asleep() == GROUPS);
            addToAll(groups, 2);

            hosts.getFirst().close();
            addToAll(groups, 3);
            hosts.set(0, start(1));
            hosts.get(1).close();
            addToAll(groups, 4);

            assertThat(groups)
                    .extracting(group -> group.query(ONE).join().asLong())
                    .containsOnly(4L);
            assertThat(links.get()).isLessThanOrEqualTo(3);
            assertThatThrownBy(() -> client.group("none").join()).hasMessageContaining("there is no group none");
            groups.getFirst().close();
            assertThat(client.group("g0").join().submit(ONE).join().asLong()).isEqualTo(5);
        }
        assertThat(groups.getLast().submit(ONE).join()).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
    }

    @Test
    void theFeedsOfAGroupEndWhenTheirCursorIsTakenOrTheGroupIsDeleted() throws IOException {
        addresses = List.of("127.0.0.1:" + FreePorts.udp(1).getFirst());
        RaftHost host = start(1);
        hosts.add(host);
        host.createGroup("g", "counter").join();
        try (RaftHostClient client = RaftHostClient.start(settings())) {
            RaftClient group = client.group("g").join();
            addToAll(List.of(group), 1);
            CommandFeed first = group.tail("c");
            assertThat(first.poll(command -> {}, PATIENCE)).isOne();
            CommandFeed remote = group.tail(first.checkpoint());
            CommandFeed local = host.node("g").join().tail("c", first.checkpoint());
            assertThatThrownBy(() -> first.poll(command -> {}, PATIENCE))
                    .isInstanceOf(CommandFeed.CursorLostException.class);

            client.deleteGroup("g").join();

            assertThat(group.submit(ONE).join())
                    .isIn(new Outcome.NotAppended(Reason.GROUP_DELETED), new Outcome.Unknown(Reason.GROUP_DELETED));
            assertThat(group.queryAndWait(ONE, PATIENCE)).isEqualTo(new Outcome.NotAppended(Reason.GROUP_DELETED));
            assertThatThrownBy(group.session(PATIENCE)::join).hasMessageContaining("deleted");

            assertThatThrownBy(() -> remote.poll(command -> {}, PATIENCE)).hasMessageContaining("has been deleted");
            assertThatThrownBy(() -> local.poll(command -> {}, PATIENCE)).hasMessageContaining("has stopped");
            client.createGroup("g", "counter").join();
            RaftClient successor = client.group("g").join();
            addToAll(List.of(successor), 1);
            assertThatThrownBy(() -> successor.tail(first.checkpoint()).poll(command -> {}, PATIENCE))
                    .isInstanceOf(CommandFeed.LogChangedException.class);
        }
    }

    @Test
    void settingsThatItCannotShareAreRefused() {
        addresses = List.of("127.0.0.1:1");
        assertThatThrownBy(() -> RaftHostClient.start(settings().polled())).hasMessageContaining("leave out .polled()");
        assertThatThrownBy(() -> RaftHostClient.start(settings().resume(new RaftClient.Session(1, 1), 0)))
                .hasMessageContaining("group(name, settings)");
        assertThat(links).hasValue(0);
    }

    private static void addToAll(List<RaftClient> groups, long expected) {
        assertThat(groups.stream().map(group -> group.submit(ONE)).toList())
                .extracting(call -> call.join().asLong())
                .containsOnly(expected);
    }

    private RaftClient.Builder settings() {
        return RaftClient.builder(addresses.subList(0, 1))
                .cluster("hosts")
                .submitTimeout(PATIENCE)
                .transport(() -> {
                    links.incrementAndGet();
                    return AeronClientTransport.open();
                });
    }

    private RaftHost start(int id) {
        StringBuilder members = new StringBuilder();
        for (int member = 1; member <= addresses.size(); member++) {
            members.append("{ id = %d, address = \"%s\" }%n".formatted(member, addresses.get(member - 1)));
        }
        return RaftHost.builder(BalsaConfig.parse("""
            balsa.cluster { name = hosts, members = [ %s ] }
            balsa.node.id = %d
            balsa.journal.directory = "%s"
            balsa.limits.submit-timeout = 60s
            """.formatted(members, id, directory.resolve("host-" + id)), "hosts"))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(group -> switch (group.type()) {
                    case "shared-instance" -> sharedInstance;
                    case "shared-list" -> new Lines(sharedList);
                    default -> new Counter();
                })
                .start();
    }

    @Test
    void callersLearnThatTheReplicasOfAGroupHaveStopped() throws IOException {
        addresses = FreePorts.udp(3).stream().map(port -> "127.0.0.1:" + port).toList();
        IntStream.rangeClosed(1, 3).forEach(id -> hosts.add(start(id)));
        hosts.getFirst().createGroup("g", "counter").join();
        try (RaftHostClient client = RaftHostClient.start(settings())) {
            RaftClient group = client.group("g").join();
            addToAll(List.of(group), 1);

            var poison = group.submit(new byte[0]);

            awaitStopped(group);
            hosts.stream()
                    .map(host -> host.node("g").join())
                    .filter(node -> !node.isStopped())
                    .forEach(HostClientTest::awaitStopped);
            assertThatThrownBy(() -> client.group("g", _ -> {}).join()).hasMessageContaining("has a client already");
            assertThatThrownBy(() -> client.group("g", RaftClient.Builder::polled))
                    .hasMessageContaining("all groups share");
            client.deleteGroup("g").join();
            assertThat(poison.join()).isEqualTo(new Outcome.Unknown(Reason.GROUP_DELETED));
        }
    }

    private static void awaitStopped(ReplicatedStateMachine group) {
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(group.submitAndWait(ONE, Duration.ofMillis(100)))
                        .isEqualTo(new Outcome.NotAppended(Reason.GROUP_STOPPED)));
    }

    @Test
    void aSharedInstanceIsRefusedAndASharedInitialStateIsCopied() throws IOException {
        addresses = List.of("127.0.0.1:" + FreePorts.udp(1).getFirst());
        RaftHost host = start(1);
        hosts.add(host);
        for (String type : List.of("shared-instance", "shared-list")) {
            host.createGroup(type + "-1", type)
                    .thenCompose(group -> host.node(group.name()))
                    .join();
            host.createGroup(type + "-2", type).join();
        }
        var first = Lines.PROTOCOL.client(host.node("shared-list-1").join());
        var second = Lines.PROTOCOL.client(host.node("shared-list-2").join());

        assertThat(first.submitAndWait("secret", PATIENCE).result()).isTrue();

        assertThat(first.queryAndWait("secret", PATIENCE).result()).isTrue();
        assertThat(second.queryAndWait("secret", PATIENCE).result()).isFalse();
        assertThatThrownBy(host.node("shared-instance-2")::join).hasMessageContaining("a new instance");
    }
}
