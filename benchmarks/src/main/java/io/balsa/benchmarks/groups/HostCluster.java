package io.balsa.benchmarks.groups;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.groups.HostMain.Request;
import io.balsa.benchmarks.machine.AtExit;
import io.balsa.benchmarks.machine.BenchProgram;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.machine.Undoing;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.server.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import tools.jackson.databind.json.JsonMapper;

/** Three or four host processes on the loopback interface. Their ids count from 1. One thread. */
final class HostCluster implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final long TIMEOUT_NS = 300_000_000_000L;
    private static final int POLL_MS = 100;
    private static final int LONGEST_POLL_MS = 1000;

    private final List<BenchNode> hosts = new CopyOnWriteArrayList<>();
    private final Path drivers;
    private final AtExit atExit;
    private List<Integer> ports = List.of();

    HostCluster(Path directory) throws IOException {
        drivers = Directories.forDrivers(directory);
        atExit = AtExit.add("end the hosts", this::close);
    }

    /** 1 GiB, and more than the limit for each idle replica. */
    static long heapMib(int groups) {
        return 1024 + groups / 32;
    }

    /** With the default timeouts, which the other benchmarks raise. */
    void start(Spec spec, int groups) throws IOException, InterruptedException {
        ports = FreePorts.udp(Spec.NODES);
        for (int id = 1; id <= Spec.NODES; id++) {
            start(id, spec, groups, "");
        }
        askAll(Boolean.class, Request.JOIN);
    }

    /** Starts one more host, and adds it to the catalogue. */
    void add(Spec spec, int groups) throws IOException, InterruptedException {
        int id = hosts.size() + 1;
        int port = FreePorts.udp(1).getFirst();
        start(id, spec, groups, "\nbalsa.node.address = \"127.0.0.1:" + port + "\"");
        ask(id, Long.class, Request.CPU);
        ask(1, Boolean.class, Request.ADD, id, port);
    }

    private void start(int id, Spec spec, int groups, String ownSettings) throws IOException, InterruptedException {
        List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        String overrides = "%s\nbalsa.transport.driver.directory = \"%s\"\n%s"
                .formatted(ClusterSettings.usualTimes(), drivers, spec.settings());
        ClusterSettings settings = new ClusterSettings(spec.durability(), spec.mode(), overrides + ownSettings);
        Path task = spec.directory().resolve("host-" + id + ".json");
        JSON.writeValue(
                Files.newOutputStream(task),
                new HostTask(id, addresses, settings, spec.directory().toString(), groups, spec.payload()));
        List<String> heap =
                List.of("-Xms" + heapMib(groups) + "m", "-Xmx" + heapMib(groups) + "m", "-XX:+AlwaysPreTouch");
        List<String> command = BenchProgram.command(heap, List.of("host", task.toString()));
        hosts.add(new BenchNode(id, command, spec.directory().resolve("host-" + id + ".log")));
        host(id).start();
    }

    BenchNode host(int id) {
        return hosts.get(id - 1);
    }

    <T> T ask(int id, Class<T> answer, Request request, int... numbers) throws IOException, InterruptedException {
        StringBuilder line = new StringBuilder(request.name());
        for (int number : numbers) {
            line.append(' ').append(number);
        }
        return JSON.readValue(host(id).ask(line.toString()), answer);
    }

    /** Asks the hosts that were not killed, one after the other. */
    <T> List<T> askAll(Class<T> answer, Request request, int... numbers) throws IOException, InterruptedException {
        List<T> answers = new ArrayList<>();
        for (BenchNode host : hosts) {
            if (host.isRunning() || host.hasDied()) {
                answers.add(ask(host.node(), answer, request, numbers));
            }
        }
        return answers;
    }

    List<HostFacts> facts() throws IOException, InterruptedException {
        return askAll(HostFacts.class, Request.FACTS);
    }

    /** @return the first facts that meet the condition */
    List<HostFacts> await(String what, Predicate<List<HostFacts>> condition) throws IOException, InterruptedException {
        long beganNs = System.nanoTime();
        while (true) {
            long askedNs = System.nanoTime();
            List<HostFacts> facts = facts();
            for (BenchNode host : hosts) {
                if (facts.size() == hosts.size() && facts.get(host.node() - 1).stopped() > 0) {
                    throw new IOException("replicas have stopped on host " + host.node() + ":\n" + host.logTail());
                }
            }
            if (condition.test(facts)) {
                return facts;
            }
            if (System.nanoTime() - beganNs > TIMEOUT_NS) {
                throw new IOException("timed out waiting until " + what + ": " + facts);
            }
            // A status visits every replica, and holds up its host meanwhile.
            Thread.sleep(Math.clamp((System.nanoTime() - askedNs) / 1_000_000, POLL_MS, LONGEST_POLL_MS));
        }
    }

    @Override
    public void close() throws IOException {
        atExit.forget();
        Undoing undoing = new Undoing();
        for (BenchNode host : hosts) {
            undoing.step(() -> kill(host));
        }
        undoing.step(() -> Directories.delete(drivers));
        undoing.end();
    }

    private static void kill(BenchNode host) throws IOException {
        try {
            host.kill();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
