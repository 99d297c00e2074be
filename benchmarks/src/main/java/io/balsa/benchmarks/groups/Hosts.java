package io.balsa.benchmarks.groups;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.groups.HostMain.Request;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.benchmarks.process.Launcher;
import io.balsa.cli.process.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import tools.jackson.databind.json.JsonMapper;

/** The configuration of three or four host processes, and the requests to them. Their ids count from 1. One thread. */
final class Hosts {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final long TIMEOUT_NS = 300_000_000_000L;
    private static final int POLL_MS = 100;
    private static final int LONGEST_POLL_MS = 1000;

    private final Launcher launcher;

    Hosts(Launcher launcher) {
        this.launcher = launcher;
    }

    /** 1 GiB, and more than the limit for each idle replica. */
    static long heapMib(int groups) {
        return 1024 + groups / 32;
    }

    /** With the default timeouts, which the other benchmarks raise. */
    void start(Spec spec, int groups) throws IOException, InterruptedException {

        for (int id = 1; id <= Spec.NODES; id++) {
            start(id, spec, groups, "");
        }
        askAll(Boolean.class, Request.JOIN);
    }

    /** Starts one more host, and adds it to the catalogue. */
    void add(Spec spec, int groups) throws IOException, InterruptedException {
        int id = launcher.nodes().size() + 1;
        int port = FreePorts.udp(1).getFirst();
        start(id, spec, groups, "127.0.0.1:" + port);
        ask(id, Long.class, Request.CPU);
        ask(1, Boolean.class, Request.ADD, id, port);
    }

    private void start(int id, Spec spec, int groups, String joiningAddress) throws IOException {
        Members members = launcher.ground().members();
        String overrides = ClusterSettings.usualTimes() + "\n" + spec.settings();
        ClusterSettings settings = new ClusterSettings(
                        spec.durability(), spec.mode(), overrides, members.drivers(), joiningAddress)
                .on(spec.network());
        HostTask task =
                new HostTask(id, members.addresses(), settings, spec.directory().toString(), groups, spec.payload());
        launcher.add(id, "host", task, Launcher.heap(heapMib(groups), "-XX:+AlwaysPreTouch"))
                .start();
    }

    BenchNode host(int id) {
        return launcher.nodes().get(id - 1);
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
        for (BenchNode host : launcher.nodes()) {
            if (host.isRunning() || host.hasDied()) {
                answers.add(ask(host.node(), answer, request, numbers));
            }
        }
        return answers;
    }

    List<HostFacts> facts() throws IOException, InterruptedException {
        return askAll(HostFacts.class, Request.FACTS);
    }

    /** Waits until every host answers yes. */
    void awaitAll(String what, Request question) throws IOException, InterruptedException {
        long beganNs = System.nanoTime();
        while (askAll(Boolean.class, question).contains(false)) {
            if (System.nanoTime() - beganNs > TIMEOUT_NS) {
                throw new IOException("timed out waiting until " + what + ": " + facts());
            }
            Thread.sleep(LONGEST_POLL_MS);
        }
    }

    /** @return the first facts that meet the condition */
    List<HostFacts> await(String what, Predicate<List<HostFacts>> condition) throws IOException, InterruptedException {
        long beganNs = System.nanoTime();
        while (true) {
            long askedNs = System.nanoTime();
            List<HostFacts> facts = facts();
            for (BenchNode host : launcher.nodes()) {
                if (facts.size() == launcher.nodes().size()
                        && facts.get(host.node() - 1).stopped() > 0) {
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
}
