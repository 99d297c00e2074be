package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.load.Plateau;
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

    private static final int COLD_S = 10;
    private static final int SUSTAINED_S = 60;
    private static final int KILLS = 7;

    /** The published rows without a rival have so many times fewer repetitions. */
    private static final int FEWER_REPETITIONS = 5;

    /** In the order in which they run. */
    enum Part {
        LEDGER,
        DEFAULT,
        LEDGER_UUID,
        FAILOVER,
        ROLLING_RESTART,
        HOSTS,
        TLS,
        COLD,
        TYPED,
        IDLE_CLIENTS,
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
        return EnumSet.range(Part.LEDGER, Part.TLS).contains(part);
    }

    /** Whether it follows all repetitions of the other rows, so that a time limit costs it first. */
    boolean runsLast() {
        return part == Part.HOSTS || part == Part.TLS;
    }

    private boolean isLedger() {
        return part == Part.LEDGER || part == Part.LEDGER_UUID || part == Part.ROLLING_RESTART;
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
        return isOurs(peer) || (hasRival() && peer.name().equals(AERON));
    }

    private boolean hasRival() {
        return EnumSet.of(Part.LEDGER, Part.LEDGER_UUID, Part.DEFAULT, Part.COLD, Part.PAGE_CACHE)
                .contains(part);
    }

    private static boolean isOurs(Peer peer) {
        return peer.name().equals(Results.OURS);
    }

    @Override
    public List<String> modes(Peer peer, List<String> some) {
        if (isOurs(peer)) {
            return List.of(ProcessCluster.distributed(peer).usualMode());
        }
        return runsByDefault() ? RIVAL_MODES : List.of(some.getFirst());
    }

    /** Huge pages speed up Aeron Cluster's ledger, so both systems get them there. */
    @Override
    public List<String> jvmFlags() {
        boolean isLinux = System.getProperty("os.name").equals("Linux");
        return isLedger() && isLinux ? List.of("-XX:+UseTransparentHugePages") : List.of();
    }

    @Override
    public List<String> arguments() {
        String line = switch (part) {
            case LEDGER -> ledger(10_000_000);
            case LEDGER_UUID -> ledger(1_000_000) + " --keys uuid";
            case ROLLING_RESTART -> ledger(1_000_000) + " --scenario rolling-restart --priority";
            case FAILOVER -> "failover --kind kill --rate 1000 --times " + (isTiny ? 1 : KILLS);
            case DEFAULT -> LOAD + PACES + " --cold " + coldS();
            case PAGE_CACHE -> LOAD + PACES;
            case TYPED, COLD -> LOAD + "--window 4096";
            case TLS -> LOAD + "--window 4096 --tls";
            case IDLE_CLIENTS -> LOAD + "--window 1 --idle-clients " + (isTiny ? 3 : 200);
            case HOSTS -> "rows groups --parts idle,throughput --groups " + (isTiny ? 12 : 1000);
            case MANY_GROUPS -> "rows groups --parts idle,kill --groups " + (isTiny ? 12 : 10_000);
        };
        return List.of((line + " --durability " + (part == Part.PAGE_CACHE ? "page-cache" : "fsync")).split(" ", -1));
    }

    private String ledger(int accounts) {
        return "ledger --accounts " + (isTiny ? "5000 --rate 200" : accounts + " --rate 20000");
    }

    private int coldS() {
        return isTiny ? 1 : COLD_S;
    }

    @Override
    public List<String> firstArguments(Peer peer) {
        return firstExtraS(peer) == 0 ? List.of() : List.of("--sustain", Integer.toString(firstExtraS(peer)));
    }

    @Override
    public int firstExtraS(Peer peer) {
        if (part != Part.LEDGER || !isOurs(peer)) {
            return 0;
        }
        return isTiny ? 1 : SUSTAINED_S;
    }

    @Override
    public List<String> peerArguments(Peer peer, String mode) {
        if (isLedger()) {
            return isOurs(peer)
                    ? List.of("--peers", peer.name())
                    : List.of("--peers", peer.name(), "--aeron-mode", mode);
        }
        return List.of("--peer", part == Part.TYPED ? "typed" : peer.name(), "--mode", mode);
    }

    @Override
    public String settings(Peer peer) {
        // Tests share their machine, where new JVMs can need longer than the default for their first commands.
        String timeout = isTiny ? "\nbalsa.limits.submit-timeout = 1m" : "";
        return isOurs(peer) ? ClusterSettings.usualTimes() + timeout : "";
    }

    @Override
    public int warmupS(int asked) {
        return switch (part) {
            case COLD -> 0;
            // Its first ten seconds are a warm-up too.
            case DEFAULT -> Math.max(1, asked - COLD_S / Plateau.MOST_WARMUPS);
            // Its warm-up has a fixed length.
            case ROLLING_RESTART -> 2 * asked;
            default -> asked;
        };
    }

    @Override
    public int seconds(int asked) {
        return switch (part) {
            case COLD -> coldS();
            case FAILOVER -> 1;
            default -> asked;
        };
    }

    @Override
    public int repetitions(int asked) {
        return hasRival() || !runsByDefault() ? asked : Math.ceilDiv(asked, FEWER_REPETITIONS);
    }

    /** The time to start and end, the longest warm-ups, and the measurements. */
    @Override
    public int expectedS(Peer peer, int warmupS, int seconds) {
        int longestS = Plateau.MOST_WARMUPS * warmupS(warmupS);
        return switch (part) {
            case LEDGER -> 40 + longestS + 3 * seconds;
            case LEDGER_UUID -> 22 + longestS + 3 * seconds;
            case ROLLING_RESTART -> 30 + 3 * warmupS + 2 * seconds;
            case FAILOVER -> 5 + warmupS + 4 * KILLS;
            case DEFAULT -> 6 + coldS() + longestS + 3 * seconds;
            case PAGE_CACHE -> 6 + longestS + 3 * seconds;
            case COLD -> 6 + coldS();
            case TYPED, TLS -> 6 + longestS + seconds;
            case IDLE_CLIENTS -> 16 + longestS + 5 * seconds;
            case HOSTS -> 30 + 7 * warmupS + 6 * seconds;
            case MANY_GROUPS -> 120 + 4 * warmupS + 2 * seconds;
        };
    }
}
