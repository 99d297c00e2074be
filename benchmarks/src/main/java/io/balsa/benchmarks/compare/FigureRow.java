package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.process.ProcessCluster;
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

    private static final String LOAD = "load --processes --state-kb 64 ";
    private static final String PACES = "--window 1,4096 --rate 20000";

    /** The ledger does not extend its warm-up while the JIT compilers work, as a load does. */
    private static final int LEDGER_WARMUP_FACTOR = 4;

    /** In the order in which they run. */
    enum Part {
        LEDGER,
        DEFAULT,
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
        boolean hasRival = part == Part.LEDGER || part == Part.DEFAULT || part == Part.PAGE_CACHE;
        return isOurs(peer) || (hasRival && peer.name().equals(AERON));
    }

    private static boolean isOurs(Peer peer) {
        return peer.name().equals(Results.OURS);
    }

    @Override
    public List<String> modes(Peer peer, List<String> some) {
        return List.of(isOurs(peer) ? ProcessCluster.distributed(peer).usualMode() : some.getFirst());
    }

    @Override
    public List<String> arguments() {
        String line = switch (part) {
            case LEDGER -> "ledger " + (isTiny ? "--accounts 5000 --rate 200" : "--accounts 10000000 --rate 20000");
            case DEFAULT, PAGE_CACHE -> LOAD + PACES;
            case TYPED -> LOAD + "--window 4096";
            case TLS -> LOAD + "--window 4096 --tls";
            case IDLE_CLIENTS -> LOAD + "--window 1 --idle-clients " + (isTiny ? 3 : 200);
            case HOSTS -> "rows groups --parts throughput --groups " + (isTiny ? 12 : 1000);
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
        return part == Part.LEDGER && !isTiny ? LEDGER_WARMUP_FACTOR * asked : asked;
    }

    @Override
    public int repetitions(int asked) {
        return asked;
    }

    /** The time to start and end, the warm-ups, and the measurements. */
    @Override
    public int expectedS(Peer peer, int warmupS, int seconds) {
        return switch (part) {
            case LEDGER -> 35 + 5 * warmupS + 2 * seconds;
            case DEFAULT, PAGE_CACHE -> 6 + 6 * warmupS + 3 * seconds;
            case TYPED, TLS -> 6 + 6 * warmupS + seconds;
            case IDLE_CLIENTS -> 16 + 8 * warmupS + 3 * seconds;
            case HOSTS -> 15 + 4 * warmupS + 4 * seconds;
            case MANY_GROUPS -> 120 + warmupS + 2 * seconds;
        };
    }
}
