package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.host.KvRequests;
import io.balsa.server.host.KvStateMachine;
import io.balsa.server.host.RunningHost;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The commands for hosts, over UDP against embedded hosts. */
@Timeout(240)
@Tag("thorough")
class HostCommandsTest {
    private static final byte[] VALUE = {7};

    @TempDir
    Path directory;

    private final Map<Integer, RaftHost> hosts = new ConcurrentHashMap<>();
    private final Semaphore gate = new Semaphore(0);
    private List<Integer> ports = List.of();
    private int founders = 3;

    private record Result(int exitCode, String text) {}

    private final class Blocking implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {
            gate.acquireUninterruptibly();
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(gate.availablePermits());
        }
    }

    @BeforeEach
    void choosePorts() throws IOException {
        ports = FreePorts.udp(5);
    }

    @AfterEach
    void close() {
        gate.release(100);
        hosts.values().parallelStream().forEach(RaftHost::close);
    }

    @Test
    void aHostIsDrainedAndThenReplacedWithAllItsData() throws IOException {
        startWithGroups(6);
        expect(0, "host drain 2", "host 2 is drained: it leads no group, and keeps 6 replicas");
        eventually(() -> expect(0, "status", "6 groups on 3 hosts: all are healthy", "drained"));
        assertThat(host(2).status().leaders()).isZero();
        expect(0, "host undrain 2", "back in service");
        eventually(() -> assertThat(host(2).status().leaders()).isEqualTo(2));

        start(4);
        expect(0, "host replace 3 4=" + address(4), "host 3 is replaced and removed; host 4 has 6 replicas");
        expect(0, "host replace 3 4=" + address(4), "host 3 is replaced and removed");
        eventually(() -> assertThat(host(3).isStopped()).isTrue());
        List.of(1, 2, 4)
                .forEach(id -> eventually(
                        () -> assertThat(host(id).status().hostsDown()).isEmpty()));
        Objects.requireNonNull(hosts.remove(2)).close();
        assertAllValuesOn(4, 6);
        expect(0, "group create --type kv --hosts 4,1 late", "late  kv    4,1");
    }

    @Test
    void aCommandWaitsForHostsThatAreSilentAtFirst() throws IOException {
        founders = 1;
        file(1);
        CompletableFuture<Result> command = CompletableFuture.supplyAsync(() -> run("member list --timeout 60"));
        assertThat(command).failsWithin(Duration.ofSeconds(10)).withThrowableOfType(TimeoutException.class);

        start(1);

        assertThat(command.join().exitCode()).as(command.join().text()).isZero();
    }

    @Test
    void anIdleClientFindsItsGroupOnAHostThatJoinedLater() throws IOException {
        startWithGroups(1);
        host(1).createGroup("moved", "kv", List.of(3)).join();
        try (RaftHostClient client = RaftHostClient.start(RaftClient.builder(List.of(address(1)))
                .cluster("hosts")
                .submitTimeout(Duration.ofSeconds(60))
                .transport(AeronClientTransport::open))) {
            RaftClient group = client.group("moved").join();
            assertThat(KvRequests.wasSet(
                            group.submit(KvRequests.put("key", VALUE)).join()))
                    .isTrue();

            start(4);
            expect(0, "host replace 3 4=" + address(4), "host 3 is replaced and removed");

            assertThat(KvRequests.value(group.query(KvRequests.get("key")).join()))
                    .isEqualTo(VALUE);
        }
    }

    @Test
    void groupsAreCreatedListedAndDeletedAndBadInputIsExplained() throws IOException {
        founders = 1;
        startWithGroups(2);
        expect(0, "group create --type kv g1", "g1");
        JsonNode groups =
                new JsonMapper().readTree(run("group list --output json").text());
        assertThat(groups.findValuesAsString("name")).containsExactlyInAnyOrder("g1", "g2");

        expect(2, "group create --type other g1", "exists with the type \"kv\"");
        expect(2, "group create --type kv fine a,b", "\"a,b\" is not a group's name");
        expect(2, "group create --type kv --hosts 1,9 x", "there is no host 9; the hosts are [1]");
        expect(2, "group delete g1 none", "there is no group none, so nothing was deleted");
        expect(2, "tail", "name a group with --group");
        expect(2, "host drain 9", "there is no host 9");
        expect(2, "host replace 9 4=" + address(4), "there is no host 9");
        expect(2, "host replace 1 4", "4 is not a valid member: write ID=HOST:PORT");
        expect(2, "host replace 1 4=" + address(1), "has the id 1, not 4");
        expect(2, "host remove 1", "host 1 has replicas");
        expect(2, "member remove 1", "this is a cluster of hosts");
        expect(0, "member list", address(1));
        expect(0, "member list --group g1", "host-1");
        expect(1, "time reset --keep-deadlines --group g1", "the cluster time is not ahead");
        expect(1, "leader transfer --group none", "there is no group none");

        double commands = host(1).metrics().value("balsa.host.commands");
        expect(0, "group delete --if-exists g1 none", "deleted group g1", "there is no group none");
        assertThat(run("group list").text()).contains("g2").doesNotContain("g1", "fine");
        eventually(() -> assertThat(host(1).status().replicas()).isOne());
        assertThat(host(1).metrics().value("balsa.host.commands"))
                .isEqualTo(commands)
                .isEqualTo(2);
    }

    @Test
    void aHostWithAnEmptyDiskOrAnOldCopyIsReadmitted() throws IOException {
        startWithGroups(3);
        Path data = directory.resolve("data3");
        host(3).close();
        Files.move(data, directory.resolve("old"));
        start(3);
        eventually(() -> expect(1, "status", "run balsa member readmit 3"));
        expect(1, "member readmit 9", "no member has that id");
        expect(0, "member readmit 3", address(3));
        assertAllValuesOn(3, 3);

        host(3).close();
        Files.move(data, directory.resolve("new"));
        Files.move(directory.resolve("old"), data);
        start(3);
        eventually(() -> expect(1, "status", "run balsa member readmit 3"));
        expect(0, "member readmit 3", address(3));
        eventually(() -> expect(0, "status", "all are healthy"));
        host(2).close();
        assertAllValuesOn(3, 3);
    }

    @Test
    void aClientOfHostsLearnsWhatARecoveryHasLost() throws IOException {
        startWithGroups(1);
        host(1).createGroup("orders", "kv").join();
        List<RaftClient.LostResults> losses = new CopyOnWriteArrayList<>();
        byte[] put = KvRequests.put("key", new byte[1]);
        try (RaftHostClient hosts = RaftHostClient.start(RaftClient.builder(List.of(address(1), address(2)))
                .cluster("hosts")
                .submitTimeout(Duration.ofMinutes(1))
                .transport(AeronClientTransport::open))) {
            RaftClient orders = hosts.group("orders", settings -> settings.onLostResults(losses::add))
                    .join();
            var kept = (Outcome.Applied) orders.submit(put).join();
            eventually(() -> assertThat(host(1).node("orders").join().status().durableIndex())
                    .isGreaterThanOrEqualTo(kept.index()));
            host(1).close();
            var lost = (Outcome.Applied) orders.submit(put).join();
            List.of(3, 2).forEach(id -> host(id).close());

            expect(0, "recover --yes", "data1.before-recovery");
            start(1);

            eventually(() -> assertThat(orders.submit(put).join().isApplied()).isTrue());
            assertThat(losses).singleElement().matches(notice -> notice.includes(lost) && !notice.includes(kept));
        }
    }

    @Test
    void oneSurvivorGoesOnWithoutAnySnapshot() throws IOException {
        startWithGroups(3);
        host(1).createGroup("elsewhere", "kv", List.of(2, 3)).join();
        assertAllValuesOn(1, 3);
        List.of(3, 2, 1).forEach(id -> host(id).close());

        expect(0, "recover", "3 groups continue", "no survivor has the data of", "elsewhere", "nothing was changed");
        expect(2, "recover --standby --yes", "hosts have no standby site");
        String file = directory.resolve("host1.conf").toString();
        assertThat(Operator.json(0, "recover", "--json", "--config", file).toString())
                .contains("\"outcome\":\"unchanged\"", "\"kind\":\"host\"", "\"lostGroups\":[\"elsewhere\"]");
        assertThat(Operator.json(0, "recover", "--json", "--yes", "--config", file)
                        .toString())
                .contains("\"outcome\":\"recovered\"", "\"survivors\":[1]", "data1.before-recovery");
        start(1);
        assertAllValuesOn(1, 3);
        expect(0, "group delete elsewhere", "deleted group elsewhere");
        eventually(() -> expect(0, "status", "3 groups on 1 host: all are healthy"));
    }

    @Test
    void onlyAForcedRecoveryStopsHostsThatServe() throws IOException {
        startWithGroups(1);
        assertAllValuesOn(2, 1);
        host(2).close();
        String survivor = file(2).toString();

        eventually(
                () -> assertThat(Operator.run("status", "--config", survivor)).doesNotContain("has no leader"));
        assertThat(Operator.run("recover", "--yes", "--config", survivor)).contains("the cluster still serves");
        assertThat(Operator.run("recover", "--yes", "--force", "--config", survivor))
                .contains("its history is ");
        start(2);

        eventually(() -> expect(0, "recover --resume", "has replaced its history"));
        eventually(() -> expect(1, "status", "two histories: ", "older history"));
        List.of(2, 3, 1).forEach(id -> host(id).close());
        expect(0, "recover --resume --yes", "host 1 may start again");
        expect(0, "recover --resume", "no newer history has stopped host 1");
    }

    @Test
    void statusAndTopNameABoundedNumberOfUnhealthyGroups() throws IOException {
        founders = 1;
        start(1);
        expect(1, "group create --type unknown typo", "its replica on host 1 has stopped", "delete the group");
        IntStream.range(0, 24)
                .forEach(i -> host(1).createGroup("s" + i, "unknown").join());
        host(1).createGroup("slow", "blocking").join();
        var unused = host(1).node("slow").join().submit(VALUE);
        eventually(() -> expect(
                1, "status", "26 groups on 1 host", "1 blocked; 25 stopped", "blocked on host 1: slow", "and 5 more"));
        expect(1, "top --count 1", "commands/s", "blocked on host 1: slow");
        JsonNode first = new JsonMapper()
                .readTree(run("top --count 1 --output json").text())
                .get("hosts")
                .get(0);
        assertThat(first.get("stopped").get("names")).hasSize(20);
        assertThat(first.get("commandsPerSecond").asLong()).isEqualTo(-1);
    }

    @Test
    void statusSaysWhyNoReplicasMoveToAHost() throws IOException {
        founders = 1;
        start(1);
        expect(0, "group create --type recent a b", "b");
        start(2);

        expect(0, "host add 2=" + address(2), "host 2 is a member");

        eventually(() -> expect(1, "status", "no replicas move here until", "this build is too old"));
        expect(0, "group delete a b", "deleted group b");
        eventually(() -> expect(0, "status", "all are healthy"));
    }

    @Test
    void hostsAndNodesAreNotMistakenForEachOther() throws IOException {
        founders = 1;
        try (RaftNode node = RaftNode.builder(BalsaConfig.load(file(1)))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new KvStateMachine())
                .start()) {
            expect(2, "group list", "are nodes of a single group, not hosts");
        }
        expect(2, "host", "holds the data of a single node", "balsa node");
        Files.move(directory.resolve("data1"), directory.resolve("aside"));
        start(1).close();
        expect(2, "node", "holds the data of a host", "balsa host");
    }

    @Test
    void theAdminPortHasProbesAndAFixedNumberOfMetrics() throws Exception {
        founders = 1;
        try (RunningHost running = RunningHost.start(BalsaConfig.load(file(1)));
                HttpClient http = HttpClient.newHttpClient()) {
            URI base = URI.create("http://127.0.0.1:"
                    + Objects.requireNonNull(running.adminAddress()).getPort());
            eventually(() -> assertThat(get(http, base, "/readyz").text()).isEqualTo("ok\n"));
            int metrics = running.host().metrics().values().size();
            List.of("a", "b")
                    .forEach(name -> running.host().createGroup(name, "kv").join());
            running.host().createGroup("c", "unknown").join();
            eventually(() -> assertThat(get(http, base, "/metrics").text())
                    .contains(
                            "balsa_host_replicas 3.0",
                            "balsa_host_leaders 2.0",
                            "balsa_host_stopped 1.0",
                            "balsa_leader 1.0"));
            // All groups with the same code share one series of balsa.code.replicas.
            assertThat(running.host().metrics().values()).hasSize(metrics + 1);
            assertThat(get(http, base, "/readyz").exitCode()).isEqualTo(200);

            running.host().node("a").join().close();
            eventually(
                    () -> assertThat(get(http, base, "/readyz").text()).contains("most of its 3 replicas do not work"));
            assertThat(get(http, base, "/livez").exitCode()).isEqualTo(200);
            running.host().close();
            assertThat(get(http, base, "/livez")).isEqualTo(new Result(503, "the host has stopped\n"));
        }
    }

    @Test
    void aHostThatIsRemovedHandsItsReplicasToTheOthers() throws IOException {
        startWithGroups(3);
        expect(2, "host remove 3", "Add a host and try again");
        expect(0, "host drain 3", "host 3 is drained");
        start(4);
        expect(0, "host add 4=" + address(4), "host 4 is a member");

        eventually(() -> expect(0, "host remove 3", "host 3 is removed", "the catalogue has"));

        assertAllValuesOn(4, 3);
    }

    @Test
    void threeHostsGrowToFourAndShrinkBackUnderLoad() throws IOException {
        int groups = 12;
        startWithGroups(groups);
        AtomicBoolean isWriting = new AtomicBoolean(true);
        try (RaftHostClient client = RaftHostClient.start(RaftClient.builder(List.of(address(1)))
                        .cluster("hosts")
                        .transport(AeronClientTransport::open));
                ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<List<String>>> acknowledged = IntStream.rangeClosed(1, groups)
                    .mapToObj(i -> client.group("g" + i).join())
                    .map(group -> CompletableFuture.supplyAsync(() -> write(group, isWriting), writers))
                    .toList();
            try {
                start(4);
                expect(0, "host add 4=" + address(4), "host 4 is a member");
                eventually(() -> assertThat(hosts.values())
                        .allMatch(host -> host.status().replicas() == groups * 3 / 4));
                eventually(() -> expect(0, "host remove 4", "host 4 is removed"));
            } finally {
                isWriting.set(false);
            }
            List<List<String>> keys =
                    acknowledged.stream().map(CompletableFuture::join).toList();

            // Each majority now needs host 3, to which replicas have returned.
            List.of(4, 2).forEach(id -> Objects.requireNonNull(hosts.remove(id)).close());
            for (int i = 1; i <= groups; i++) {
                RaftNode group = host(3).node("g" + i).join();
                assertThat(keys.get(i - 1))
                        .isNotEmpty()
                        .allSatisfy(key -> assertThat(KvRequests.value(
                                        group.query(KvRequests.get(key)).join()))
                                .isEqualTo(VALUE));
            }
        }
    }

    /** @return the keys whose writes were acknowledged */
    private static List<String> write(RaftClient group, AtomicBoolean isWriting) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; isWriting.get(); i++) {
            if (group.submit(KvRequests.put("k" + i, VALUE)).join() instanceof Outcome.Applied) {
                keys.add("k" + i);
            }
        }
        return keys;
    }

    @Test
    void aReplacementThatIsStuckSaysWhyAndGoesOnLater() throws IOException {
        startWithGroups(3);
        expect(0, "group create --type kv --hosts 3 alone", "alone");
        eventually(
                () -> expect(1, "host drain 3 --timeout 2", "no progress for 2 s: host 3 still leads 1 group: alone"));
        Objects.requireNonNull(hosts.remove(3)).close();
        eventually(() -> expect(1, "status", "does not answer", "cannot reach host 3"));
        expect(0, "host drain 3", "host 3 is down");
        eventually(() -> expect(1, "host replace 3 4=" + address(4) + " --timeout 2", "start host 4 there first"));

        start(4);
        eventually(() ->
                expect(1, "host replace 3 4=" + address(4) + " --timeout 2", "1 of 4 replicas still to move: alone"));
        expect(2, "host replace 3 5=" + address(5), "was replaced already, by host 4");
        expect(2, "host remove 3", "run balsa host replace again");
        expect(2, "host undrain 3", "cannot be undone");
        start(3);
        expect(0, "host replace 3 4=" + address(4), "host 3 is replaced and removed; host 4 has 4 replicas");
        assertAllValuesOn(4, 3);
        eventually(() -> expect(0, "status", "4 groups on 3 hosts: all are healthy"));
    }

    @Test
    void hostsAreAddedAndRemovedAndStatusNeedsNoMajority() throws IOException {
        startWithGroups(1);
        start(4);
        expect(0, "host add --learner 4=" + address(4), "host 4 is a member");
        expect(0, "host add 4=" + address(4), "host 4 is a member");
        expect(2, "host add --learner 4=" + address(4), "is already a voter");
        expect(0, "member demote 4", "4     learner", "the catalogue has 3 voters, and tolerates 1 failure");
        expect(2, "member switch 2 3 4", "no standby site to switch to");
        Objects.requireNonNull(hosts.remove(4)).close();
        expect(0, "host remove 4", "host 4 is removed");
        expect(2, "group create --type kv --hosts 1,4 x", "there is no host 4");
        List.of(2, 3).forEach(id -> Objects.requireNonNull(hosts.remove(id)).close());
        eventually(() -> expect(1, "status --hosts", "the catalogue has no leader", "leaderless on host 1: g1"));
        eventually(() -> expect(1, "group list --timeout 2", "the catalogue has no leader; a majority"));
        Objects.requireNonNull(hosts.remove(1)).close();
        expect(1, "group list --timeout 1", "no host of the cluster hosts answers at " + address(1));
    }

    private void startWithGroups(int count) throws IOException {
        for (int id = 1; id <= founders; id++) {
            start(id);
        }
        List<String> names =
                IntStream.rangeClosed(1, count).mapToObj(i -> "g" + i).toList();
        expect(0, "group create --type kv " + String.join(" ", names), names.getLast());
        names.forEach(name -> assertThat(KvRequests.wasSet(host(1).node(name)
                        .join()
                        .submit(KvRequests.put(name, VALUE))
                        .join()))
                .isTrue());
    }

    private void assertAllValuesOn(int id, int count) {
        for (int i = 1; i <= count; i++) {
            RaftNode group = host(id).node("g" + i).join();
            assertThat(KvRequests.value(group.query(KvRequests.get("g" + i)).join()))
                    .isEqualTo(VALUE);
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .untilAsserted(assertion);
    }

    private static Result get(HttpClient http, URI base, String path) throws IOException, InterruptedException {
        HttpResponse<String> response =
                http.send(HttpRequest.newBuilder(base.resolve(path)).build(), HttpResponse.BodyHandlers.ofString());
        return new Result(response.statusCode(), response.body());
    }

    private void expect(int exitCode, String command, String... parts) {
        Result result = run(command);
        assertThat(result.text()).as(command).contains(parts).doesNotContain("\tat ");
        assertThat(result.exitCode()).as(result.text()).isEqualTo(exitCode);
    }

    private Result run(String command) {
        StringWriter out = new StringWriter();
        CommandLine line = RootCommand.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(out, true));
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.addAll(List.of("--config", directory.resolve("host1.conf").toString()));
        return new Result(line.execute(arguments.toArray(String[]::new)), out.toString());
    }

    private RaftHost host(int id) {
        return Objects.requireNonNull(hosts.get(id));
    }

    private String address(int id) {
        return "127.0.0.1:" + ports.get(id - 1);
    }

    private RaftHost start(int id) throws IOException {
        RaftHost host = RaftHost.builder(BalsaConfig.load(file(id)))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(group -> switch (group.type()) {
                    case "kv" -> new KvStateMachine();
                    case "recent" -> {
                        if (id > founders) {
                            throw new IllegalArgumentException("this build is too old");
                        }
                        yield new KvStateMachine();
                    }
                    case "blocking" -> new Blocking();
                    default -> throw new IllegalArgumentException("unknown type");
                })
                .start();
        hosts.put(id, host);
        return host;
    }

    private Path file(int id) throws IOException {
        String members = IntStream.rangeClosed(1, founders)
                .mapToObj(member -> "{ id = %d, address = \"%s\" }".formatted(member, address(member)))
                .collect(Collectors.joining(", "));
        String own = id > founders ? "balsa.node.address = \"" + address(id) + "\"" : "";
        return Files.writeString(directory.resolve("host" + id + ".conf"), """
            balsa.cluster { name = hosts, members = [ %s ] }
            balsa.node.id = %d
            %s
            balsa.journal.directory = "%s"
            balsa.limits.submit-timeout = 60s
            balsa.raft.priority-transfer-delay = 200ms
            balsa.host.move-delay = 200ms
            balsa.server.port = 0
            """.formatted(
                        members, id, own, directory.resolve("data" + id)));
    }
}
