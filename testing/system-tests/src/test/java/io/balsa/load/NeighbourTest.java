package io.balsa.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.harness.CappedCluster;
import io.balsa.harness.CostlyService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A light client beside a neighbour that overloads three processes. The shares of failures and the medians depend on the machine, so they are printed, and
 * the simulator bounds them. {@code -Dneighbour.seconds} is the length of each run.
 */
@Tag("thorough")
class NeighbourTest {
    private static final int SECONDS = Integer.getInteger("neighbour.seconds", 3);
    private static final int PER_SECOND = 500;
    private static final long SECOND_NS = 1_000_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final byte[] FREE = CostlyService.call(Duration.ZERO, 8);
    private static final int TIMERS = 200;

    enum Neighbour {
        /** Twice what a state machine can do, as commands and queries in turn. */
        CALLS_OF_20_MS(CostlyService.call(Duration.ofMillis(20), 8), 5),
        RESULTS_OF_500_KB(CostlyService.call(Duration.ZERO, 500_000), 1),
        /** Two seconds of work in each second. */
        TIMERS(FREE, Integer.MAX_VALUE);

        @SuppressWarnings("ImmutableEnumChecker")
        private final byte[] call;

        /** It makes one call for so many of the light client. */
        private final int every;

        Neighbour(byte[] call, int every) {
            this.call = call;
            this.every = every;
        }
    }

    /** Without the result, which may be long. */
    private record Ended(boolean isCommand, String outcome, long tookNs) {
        boolean is(Class<? extends Outcome> kind) {
            return outcome.startsWith(kind.getSimpleName());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CALLS_OF_20_MS, false", "CALLS_OF_20_MS, true",
        "RESULTS_OF_500_KB, false", "RESULTS_OF_500_KB, true",
        "TIMERS, false", "TIMERS, true"
    })
    void everyCallEndsWithATrueOutcome(Neighbour neighbour, boolean isSecure) throws Exception {
        String[] flags = {"-Xmx512m", CappedCluster.EXIT_ON_FULL_HEAP};
        CappedCluster cluster =
                isSecure ? CappedCluster.ofSecureNodes(3, "", flags) : CappedCluster.ofNodes(3, "", flags);
        RaftClient light = cluster.client();
        RaftClient heavy = cluster.client();
        light.submit(FREE).join().asLong();
        byte[] timers = CostlyService.timers(1, TIMERS, Duration.ofSeconds(1), Duration.ofMillis(10));
        long before = heavy.submit(neighbour == Neighbour.TIMERS ? timers : FREE)
                .join()
                .asLong();
        long term = cluster.term(1);

        List<CompletableFuture<Ended>> lightCalls = new ArrayList<>();
        List<CompletableFuture<Ended>> heavyCalls = new ArrayList<>();
        long startNs = System.nanoTime();
        for (int i = 1; i <= SECONDS * PER_SECOND; i++) {
            LockSupport.parkNanos(startNs + i * SECOND_NS / PER_SECOND - System.nanoTime());
            lightCalls.add(call(light, FREE, i % 2 == 0));
            if (i % neighbour.every == 0) {
                heavyCalls.add(call(heavy, neighbour.call, heavyCalls.size() % 2 == 0));
            }
        }
        List<Ended> ofLight = lightCalls.stream().map(CompletableFuture::join).toList();
        List<Ended> ofHeavy = heavyCalls.stream().map(CompletableFuture::join).toList();
        IO.println(neighbour + (isSecure ? " with TLS" : "") + ": light client " + figures(ofLight) + "; neighbour "
                + figures(ofHeavy) + "; new terms " + (cluster.term(1) - term));

        long after = light.submit(CostlyService.cancel(1, TIMERS)).join().asLong();
        assertOutcomesAgree(after - 1 - before, Stream.concat(ofLight.stream(), ofHeavy.stream()));
        cluster.assertAllRun();
    }

    /** The light client sends 1,000 commands a second, and the neighbour three times what a state machine can do. */
    @ParameterizedTest
    @CsvSource({"100, false", "20, false", "100, true", "20, true"})
    void thatHoldsThroughATransferAndAKill(int costMs, boolean isOnHosts) throws Exception {
        CappedCluster cluster =
                isOnHosts ? CappedCluster.ofHosts(3, "", "-Xmx512m") : CappedCluster.ofNodes(3, "", "-Xmx512m");
        RaftClient light = cluster.client();
        RaftClient heavy = cluster.client();
        heavy.submit(FREE).join().asLong();
        warmUp(light);
        long before = light.submit(FREE).join().asLong();
        RaftClient operator = cluster.client();
        long term = cluster.term(1);

        Map<String, List<CompletableFuture<Ended>>> lightCalls = new LinkedHashMap<>();
        List<CompletableFuture<Ended>> heavyCalls = new ArrayList<>();
        int killed = 0;
        for (String phase : List.of("at first", "through a transfer", "through a kill")) {
            int leader = cluster.awaitLeader(1);
            if (phase.endsWith("transfer")) {
                var unused = operator.transferLeadership(leader % 3 + 1);
            } else if (phase.endsWith("kill")) {
                cluster.member(leader).kill();
                killed = leader;
            }
            lightCalls.put(phase, offer(light, heavy, costMs, heavyCalls));
        }
        List<Ended> all =
                new ArrayList<>(heavyCalls.stream().map(CompletableFuture::join).toList());
        StringBuilder report = new StringBuilder(costMs + " ms on " + (isOnHosts ? "hosts" : "nodes"));
        report.append(": neighbour ").append(figures(all));
        lightCalls.forEach((phase, calls) -> {
            List<Ended> ended = calls.stream().map(CompletableFuture::join).toList();
            report.append("; light client ").append(phase).append(' ').append(figures(ended));
            all.addAll(ended);
        });
        IO.println(report + "; new terms " + (cluster.term(killed % 3 + 1) - term));

        assertOutcomesAgree(light.submit(FREE).join().asLong() - 1 - before, all.stream());
        assertThat(cluster.ended()).containsExactly(killed);
    }

    /** @return the calls of the light client */
    private static List<CompletableFuture<Ended>> offer(
            RaftClient light, RaftClient heavy, int costMs, List<CompletableFuture<Ended>> heavyCalls) {
        byte[] costly = CostlyService.call(Duration.ofMillis(costMs), 8);
        List<CompletableFuture<Ended>> calls = new ArrayList<>();
        long startNs = System.nanoTime();
        for (int i = 1; i <= 2 * SECONDS * 1_000; i++) {
            LockSupport.parkNanos(startNs + i * SECOND_NS / 1_000 - System.nanoTime());
            calls.add(call(light, FREE, true));
            if (i % (costMs / 3) == 0) {
                heavyCalls.add(call(heavy, costly, true));
            }
        }
        return calls;
    }

    /** In a JVM that is still compiling, no command is light. */
    private static void warmUp(RaftClient client) {
        for (int wave = 0; wave < 200; wave++) {
            Stream.generate(() -> client.submit(FREE))
                    .limit(100)
                    .toList()
                    .forEach(call -> call.join().asLong());
        }
    }

    private static void assertOutcomesAgree(long appliedCommands, Stream<Ended> calls) {
        List<Ended> commands = calls.filter(Ended::isCommand).toList();
        long certain = count(commands, Outcome.Applied.class);
        assertThat(appliedCommands).isBetween(certain, certain + count(commands, Outcome.Unknown.class));
    }

    private static CompletableFuture<Ended> call(RaftClient client, byte[] call, boolean isCommand) {
        long startNs = System.nanoTime();
        return (isCommand ? client.submit(call, TIMEOUT) : client.query(call, TIMEOUT))
                .thenApply(outcome -> new Ended(
                        isCommand, outcome.isApplied() ? "Applied" : outcome.toString(), System.nanoTime() - startNs));
    }

    private static long count(List<Ended> calls, Class<? extends Outcome> kind) {
        return calls.stream().filter(call -> call.is(kind)).count();
    }

    private static String figures(List<Ended> calls) {
        Map<String, Integer> outcomes = new TreeMap<>();
        calls.forEach(call -> outcomes.merge(call.outcome, 1, Integer::sum));
        return outcomes + ", median of commands " + median(calls, true) + ", of queries " + median(calls, false);
    }

    /** Of those that were answered. */
    private static String median(List<Ended> calls, boolean ofCommands) {
        long[] tookNs = calls.stream()
                .filter(call -> call.isCommand == ofCommands && call.is(Outcome.Applied.class))
                .mapToLong(Ended::tookNs)
                .sorted()
                .toArray();
        return tookNs.length == 0 ? "none" : String.format(Locale.ROOT, "%.1f ms", tookNs[tookNs.length / 2] / 1e6);
    }
}
