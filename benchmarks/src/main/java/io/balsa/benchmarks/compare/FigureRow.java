package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.process.ProcessCluster;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A row of {@code compare --figures}. Balsa has its default profile and timeouts in all of them.
 *
 * @param isTiny whether it has few accounts, clients and groups, for tests
 */
record FigureRow(Part part, boolean isTiny) implements Row {
    static final String AERON = "aeron";

    /** Which of them is faster depends on the machine and on the load, so each figure is that of the better one. */
    private static final List<String> RIVAL_MODES = List.of("shared-yield", "dedicated-yield");

    private static final String LOAD = "load --processes --state-kb 64 ";
    private static final String PACES = "--window 1,4096 --rate 20000";

    /** Hosts are warmed up before each of their loads. */
    private static final int HOSTS_WARMUP_DIVISOR = 4;

    /** In the order in which they run. */
    enum Part {
        LEDGER,
        DEFAULT,
        COLD,
        TYPED,
        TLS,
        IDLE_CLIENTS,
        HOSTS,
        PAGE_CACHE,
        MANY_GROUPS;

        String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static List<Row> all(boolean isTiny) {
        return Stream.of(Part.values())
                .<Row>map(part -> new FigureRow(part, isTiny))
                .toList();
    }

    boolean runsByDefault() {
        return part != Part.PAGE_CACHE && part != Part.MANY_GROUPS;
    }

    @Override
    public String id() {
        return part.id();
    }

    @Override
    public String title() {
        return id();
    }

    @Override
    public boolean isFor(Peer peer) {
        boolean hasRival = EnumSet.of(Part.LEDGER, Part.DEFAULT, Part.COLD, Part.PAGE_CACHE)
                .contains(part);
        return isOurs(peer) || (hasRival && peer.name().equals(AERON));
    }

    private static boolean isOurs(Peer peer) {
        return peer.name().equals(Results.OURS);
    }

    @Override
    public List<String> modes(Peer peer, List<String> some) {
        if (isOurs(peer)) {
            return List.of(ProcessCluster.distributed(peer).usualMode());
        }
        return part == Part.DEFAULT ? RIVAL_MODES : List.of(some.getFirst());
    }

    /** Huge pages speed up Aeron Cluster's ledger, so both systems get them there. */
    @Override
    public List<String> jvmFlags() {
        boolean isLinux = System.getProperty("os.name").equals("Linux");
        return part == Part.LEDGER && isLinux ? List.of("-XX:+UseTransparentHugePages") : List.of();
    }

    @Override
    public List<String> arguments() {
        String line = switch (part) {
            case LEDGER -> "ledger " + (isTiny ? "--accounts 5000 --rate 200" : "--accounts 10000000 --rate 20000");
            case DEFAULT, PAGE_CACHE -> LOAD + PACES;
            case TYPED, COLD -> LOAD + "--window 4096";
            case TLS -> LOAD + "--window 4096 --tls";
            case IDLE_CLIENTS -> LOAD + "--window 1 --idle-clients " + (isTiny ? 3 : 200);
            case HOSTS -> "rows groups --parts idle,throughput --groups " + (isTiny ? 12 : 1000);
            case MANY_GROUPS -> "rows groups --parts idle,kill --groups " + (isTiny ? 12 : 10_000);
        };
        return List.of((line + " --durability " + (part == Part.PAGE_CACHE ? "page-cache" : "fsync")).split(" ", -1));
    }

    @Override
    public List<String> peerArguments(Peer peer, String mode) {
        if (part == Part.LEDGER) {
            return isOurs(peer)
                    ? List.of("--peers", peer.name())
                    : List.of("--peers", peer.name(), "--aeron-mode", mode);
        }
        return List.of("--peer", part == Part.TYPED ? "typed" : peer.name(), "--mode", mode);
    }

    @Override
    public String settings(Peer peer) {
        return isOurs(peer) ? ClusterSettings.usualTimes() : "";
    }

    @Override
    public int warmupS(int asked) {
        return switch (part) {
            case COLD -> 0;
            case HOSTS, MANY_GROUPS -> Math.ceilDiv(asked, HOSTS_WARMUP_DIVISOR);
            default -> asked;
        };
    }

    @Override
    public int repetitions(int asked) {
        return asked;
    }

    /** The time to start and end, the warm-ups, and the measurements. */
    @Override
    public int expectedS(Peer peer, int warmupS, int seconds) {
        return switch (part) {
            case LEDGER -> 60 + 2 * warmupS + 3 * seconds + (isOurs(peer) ? warmupS + 2 * seconds : 0);
            case DEFAULT, PAGE_CACHE -> 6 + 3 * warmupS + 3 * seconds;
            case COLD -> 6 + seconds;
            case TYPED, TLS -> 6 + 3 * warmupS + seconds;
            case IDLE_CLIENTS -> 16 + 2 * warmupS + 5 * seconds;
            case HOSTS -> 30 + 2 * warmupS + 6 * seconds;
            case MANY_GROUPS -> 120 + warmupS + 2 * seconds;
        };
    }
}
