package io.balsa.benchmarks.groups;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.UnixOperatingSystemMXBean;
import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.NodeStatus;
import io.balsa.api.Outcome;
import io.balsa.benchmarks.load.Pace;
import io.balsa.benchmarks.load.SteadyLoad;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.process.MemoryFacts;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** The process of one host. It reads a {@link Request} and its numbers from each line of its input, and answers with a line of JSON. */
public final class HostMain {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final UnixOperatingSystemMXBean SYSTEM =
            (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** Most calls in flight in a pass over the groups. */
    private static final int AT_ONCE = 1000;

    private final HostTask task;
    private final RaftHost host;
    private final Ledger ledger;
    private @Nullable GroupsSession session;
    private @Nullable SteadyLoad load;

    /** Groups have numbers from 0, and the hosts take turns as their preferred leaders. */
    enum Request {
        FACTS,
        MEMORY,
        /** Processor time of the process, in nanoseconds. */
        CPU,
        /** Waits until the catalogue answers. */
        JOIN,
        /** From, to: creates those groups. */
        CREATE,
        /** Count: creates so many groups on hosts of the catalogue's choice. */
        CREATE_ANYWHERE,
        /** Host, port: adds that host. */
        ADD,
        /** Compares every replica of this host with the ledgers of all callers. */
        VERIFY_REPLICAS,
        /** Groups, window: a closed loop on those of the first groups that this host should lead. */
        CLOSED_LOOP,
        /** Groups, rate: an open loop on the first groups. */
        OPEN_LOOP,
        TOTALS,
        STOP_LOAD,
        /** First group: the sum of the terms from there on. */
        TERMS,
        /** Whether this host leads every group that it should. */
        LEADS_ITS_OWN,
        /** Group, seconds: one command whose {@code apply} sleeps. */
        BLOCK,
        /** Host, count: one command for each of so many groups which that host should lead. Answers when each was applied. */
        PROBE,
        /** Compares every group with the ledger. */
        VERIFY
    }

    /** @param hash of the states of all groups */
    record Verified(long acknowledged, long hash) {}

    private HostMain(HostTask task) throws IOException {
        this.task = task;
        ledger = new Ledger(Path.of(task.directory(), "ledger-" + task.id()), task.groups());
        host = RaftHost.builder(task.config())
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(group -> new Tally())
                .start();
    }

    /** Runs until its input ends, and ends the process. */
    public static void run(Path taskFile) {
        PrintStream answers = System.out;
        System.setOut(System.err);
        int exit = 1;
        try {
            HostMain main = new HostMain(JSON.readValue(Files.readAllBytes(taskFile), HostTask.class));
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                String[] words = line.split(" ", -1);
                int[] numbers =
                        Arrays.stream(words).skip(1).mapToInt(Integer::parseInt).toArray();
                answers.println(JSON.writeValueAsString(main.answer(Request.valueOf(words[0]), numbers)));
                answers.flush();
            }
            exit = 0;
        } catch (Exception e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(exit);
    }

    private Object answer(Request request, int[] numbers) throws IOException, InterruptedException {
        return switch (request) {
            case FACTS -> facts();
            case MEMORY -> MemoryFacts.ofThisProcess();
            case CPU -> SYSTEM.getProcessCpuTime();
            case JOIN -> host.hosts(TIMEOUT).thenApply(hosts -> true).join();
            case CREATE ->
                forEach(IntStream.range(numbers[0], numbers[1]), this::create).size();
            case CLOSED_LOOP -> start(ledBy(task.id(), numbers[0]), numbers[1], 0);
            case OPEN_LOOP -> start(IntStream.range(0, numbers[0]), 0, numbers[1]);
            case CREATE_ANYWHERE ->
                forEach(IntStream.range(0, numbers[0]), group -> host.createGroup("g" + group, "tally"))
                        .size();
            case ADD -> add(new Member(numbers[0], "127.0.0.1:" + numbers[1], Member.DEFAULT_PRIORITY));
            case VERIFY_REPLICAS -> verifyReplicas();
            case TOTALS -> Objects.requireNonNull(session).totals();
            case STOP_LOAD -> stop();
            case TERMS -> terms(numbers[0]);
            case LEADS_ITS_OWN ->
                statuses(ledBy(task.id(), task.groups())).allMatch(status -> status.leaderId() == task.id());
            case BLOCK -> untracked(numbers[0], numbers[1]).join();
            case PROBE -> probe(numbers[0], numbers[1]);
            case VERIFY -> verify();
        };
    }

    private HostFacts facts() {
        RaftHost.Status status = host.status();

        return new HostFacts(
                status.replicas(),
                status.leaders(),
                status.asleep(),
                status.moving(),
                status.leaderless().size(),
                status.stopped().size(),
                status.turns(),
                status.framesDropped(),
                ManagementFactory.getThreadMXBean().getThreadCount(),
                SYSTEM.getOpenFileDescriptorCount());
    }

    private CompletableFuture<RaftHost.Group> create(int group) {
        List<Integer> hosts = IntStream.range(0, Spec.NODES)
                .mapToObj(i -> (group + i) % Spec.NODES + 1)
                .toList();
        return host.createGroup("g" + group, "tally", hosts);
    }

    private boolean add(Member member) {
        ClusterOutcome outcome = host.hosts(TIMEOUT).join();
        if (outcome instanceof ClusterOutcome.Done present) {
            outcome = host.changeHosts(MembershipChange.from(present.index()).put(member), TIMEOUT)
                    .join();
        }
        if (!outcome.isDone()) {
            throw new IllegalStateException("host " + member.id() + " was not added: " + outcome);
        }
        return true;
    }

    private static IntStream ledBy(int hostId, int groups) {
        return IntStream.range(0, groups).filter(group -> group % Spec.NODES + 1 == hostId);
    }

    private CompletableFuture<RaftNode> node(int group) {
        return host.node("g" + group);
    }

    private int start(IntStream groups, int window, int ratePerSec) {
        Map<Integer, RaftNode> nodes = new LinkedHashMap<>();
        forEach(groups, group -> node(group).thenApply(node -> Map.entry(group, node)))
                .forEach(entry -> nodes.put(entry.getKey(), entry.getValue()));
        byte[] command = new byte[task.payload()];
        command[0] = (byte) task.id();
        GroupsSession opened = new GroupsSession(ledger, command, window);
        Pace pace = window > 0 ? new Pace(window * nodes.size(), 0, 1) : Pace.open(ratePerSec);
        load = new SteadyLoad(pace, Long.BYTES, replies -> opened.connect(nodes, replies), opened::onLatency);
        session = opened;
        return nodes.size();
    }

    private GroupsSession.Totals stop() throws InterruptedException {
        Objects.requireNonNull(session).close();
        Objects.requireNonNull(load).drain();
        GroupsSession.Totals totals = session.totals();
        // Their buffers must not count as the heap of idle replicas.
        session = null;
        load = null;
        return totals;
    }

    private long terms(int first) {
        return statuses(IntStream.range(first, task.groups()))
                .mapToLong(NodeStatus::term)
                .sum();
    }

    private Stream<NodeStatus> statuses(IntStream groups) {
        return forEach(groups, group -> node(group).thenApplyAsync(RaftNode::status, Thread::startVirtualThread))
                .stream();
    }

    /** @return when it was applied */
    private CompletableFuture<Long> untracked(int group, int sleepS) {
        UnsafeBuffer command = new UnsafeBuffer(new byte[] {Tally.UNTRACKED, (byte) sleepS});
        return node(group)
                .thenCompose(node -> node.submit(command, 0, command.capacity(), TIMEOUT))
                .thenApply(Outcome::asLong)
                .thenApply(count -> System.nanoTime());
    }

    private List<Long> probe(int leader, int count) {
        int[] led = ledBy(leader, task.groups()).toArray();
        int probes = Math.min(count, led.length);
        return forEach(IntStream.range(0, probes), i -> untracked(led[(int) ((long) i * led.length / probes)], 0));
    }

    private List<byte[]> states(IntStream groups) {
        UnsafeBuffer query = new UnsafeBuffer(new byte[1]);
        return forEach(
                groups,
                group -> node(group)
                        .thenCompose(node -> node.query(query, 0, 1, TIMEOUT))
                        .thenApply(Outcome::asBytes));
    }

    /** @return the acknowledged commands of these groups */
    private long verifyReplicas() throws IOException {
        int[] groups = host.groups().join().stream()
                .filter(group -> group.hosts().contains(task.id()))
                .mapToInt(group -> Integer.parseInt(group.name().substring(1)))
                .toArray();
        List<byte[]> states = states(Arrays.stream(groups));
        long acknowledged = 0;
        for (int caller = 1; caller <= Spec.NODES; caller++) {
            Ledger ofCaller = new Ledger(Path.of(task.directory(), "ledger-" + caller), task.groups());
            for (int i = 0; i < groups.length; i++) {
                acknowledged += ofCaller.check(groups[i], new UnsafeBuffer(states.get(i)).getLong(caller * Long.BYTES));
            }
        }
        return acknowledged;
    }

    private Verified verify() {
        List<byte[]> states = states(IntStream.range(0, task.groups()));
        long acknowledged = 0;
        long hash = 0;
        for (int group = 0; group < states.size(); group++) {
            acknowledged += ledger.check(group, new UnsafeBuffer(states.get(group)).getLong(task.id() * Long.BYTES));
            hash = 31 * hash + Arrays.hashCode(states.get(group));
        }
        return new Verified(acknowledged, hash);
    }

    /** The results of a call for each number, in order. */
    private static <T> List<T> forEach(IntStream numbers, IntFunction<CompletableFuture<T>> call) {
        List<CompletableFuture<T>> calls = new ArrayList<>();
        numbers.forEach(number -> {
            if (calls.size() >= AT_ONCE) {
                calls.get(calls.size() - AT_ONCE).join();
            }
            calls.add(call.apply(number));
        });
        return calls.stream().map(CompletableFuture::join).toList();
    }
}
