package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.process.ProcessCluster;
import java.util.List;
import java.util.Locale;

/** Balsa's latency over time in the default configuration, without and with the warm-up. */
enum TimelineRow implements Row {
    TIMELINE("no warm-up", 0),
    TIMELINE_WARM("warm-up", 20);

    static final int RATE = 20_000;

    private static final int STATE_MIB = 64;
    private static final int PHASES = 3;
    private static final int TIME_FACTOR = 3;
    private static final int START_AND_END_S = 8;

    private final String title;
    private final int warmUpLimitS;

    TimelineRow(String title, int warmUpLimitS) {
        this.title = title;
        this.warmUpLimitS = warmUpLimitS;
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
        return peer.name().equals(Results.OURS);
    }

    @Override
    public List<String> modes(Peer peer, List<String> some) {
        return List.of(ProcessCluster.distributed(peer).usualMode());
    }

    @Override
    public List<String> arguments() {
        return List.of("rows", "timeline", "--durability=fsync", "--rate=" + RATE, "--mb=" + STATE_MIB);
    }

    @Override
    public String settings(Peer peer) {
        return warmUpLimitS == 0 ? "" : "balsa.warm-up.duration = " + warmUpLimitS + "s";
    }

    @Override
    public int seconds(int asked) {
        return TIME_FACTOR * asked;
    }

    @Override
    public int repetitions(int asked) {
        return 1;
    }

    /** The nodes warm up, and then the client. */
    @Override
    public int expectedS(Peer peer, int warmupS, int seconds) {
        return START_AND_END_S + 2 * warmUpLimitS + PHASES * seconds(seconds);
    }
}
