package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.process.ProcessCluster;
import java.util.List;
import java.util.Locale;

/** The rows that report latency percentiles: one path each, at two windows and then at rising rates until it is overloaded. */
enum PercentileRow implements Row {
    DEFAULT("default configuration, a process for each node", "--processes --durability fsync"),
    DEFAULT_TYPED("default configuration, typed", "--processes --durability fsync"),
    DEFAULT_TLS("default configuration, TLS", "--processes --durability fsync --tls"),
    DEFAULT_PAGE_CACHE("page-cache, a process for each node", "--processes --durability page-cache"),
    SINGLE_FSYNC("one node, embedded caller", "--single --place embedded --durability fsync"),
    SINGLE_PAGE_CACHE("one node, embedded caller, page-cache", "--single --place embedded --durability page-cache"),
    GC_G1("G1"),
    GC_PARALLEL("Parallel"),
    GC_Z("Z");

    private static final String PACES =
            "--state-kb 64 --window 1,4096 --rate 5000,20000,50000,100000,200000,400000,800000";

    /** A collector needs live objects, and time for several collections. */
    private static final String COLLECTOR_PACES = "--state-kb 262144 --window 4096 --rate 200000";

    private static final int COLLECTOR_TIME_FACTOR = 3;
    private static final int PROCESSES_WARMUP_FACTOR = 6;
    private static final int USUAL_PACES = 7;
    private static final int USUAL_WARMUPS = 6;
    private static final int START_AND_END_S = 8;

    private final String title;
    private final String options;
    private final String collectorFlag;

    PercentileRow(String title, String options) {
        this.title = title;
        this.options = options + " " + PACES;
        this.collectorFlag = "";
    }

    PercentileRow(String collector) {
        this.title = "one node, typed, page-cache, 256 MiB of live commands, " + collector + "GC";
        this.options = "--single --place embedded --durability page-cache " + COLLECTOR_PACES;
        this.collectorFlag = "-XX:+Use" + collector + "GC";
    }

    boolean comparesCollectors() {
        return !collectorFlag.isEmpty();
    }

    boolean isTyped() {
        return this == DEFAULT_TYPED || comparesCollectors();
    }

    /** Whether other systems run beside Balsa. */
    private boolean hasRivals() {
        return this == DEFAULT || this == DEFAULT_PAGE_CACHE;
    }

    @Override
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public String title() {
        return title;
    }

    @Override
    public boolean isFor(Peer peer) {
        return hasRivals()
                ? peer instanceof DistributedPeer distributed && distributed.isComparedInProcesses()
                : peer.name().equals(Results.OURS);
    }

    /** Balsa runs with its default profile, and the others in their fastest mode. */
    @Override
    public List<String> modes(Peer peer, List<String> some) {
        return List.of(
                peer.name().equals(Results.OURS)
                        ? ProcessCluster.distributed(peer).usualMode()
                        : some.getFirst());
    }

    @Override
    public List<String> peerArguments(Peer peer, String mode) {
        return List.of("--peer", isTyped() ? "typed" : peer.name(), "--mode", mode);
    }

    @Override
    public List<String> arguments() {
        return List.of(("load " + options).split(" ", -1));
    }

    @Override
    public List<String> jvmFlags() {
        return comparesCollectors() ? List.of(collectorFlag, "-XX:+AlwaysPreTouch") : List.of();
    }

    @Override
    public int seconds(int asked) {
        return comparesCollectors() ? COLLECTOR_TIME_FACTOR * asked : asked;
    }

    @Override
    public int repetitions(int asked) {
        return hasRivals() ? asked : Math.max(1, asked / 2);
    }

    /** Four JVMs compile at once, and Balsa's take about a minute for that on two processors. */
    @Override
    public int warmupS(int asked) {
        return isDistributable() ? PROCESSES_WARMUP_FACTOR * asked : asked;
    }

    @Override
    public int expectedS(Peer peer, int warmupS, int seconds) {
        return START_AND_END_S + USUAL_WARMUPS * warmupS(warmupS) + USUAL_PACES * seconds;
    }
}
