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
 * A row of {@code compare --figures}. Balsa has its default profile and election timeout in all of them.
 *
 * @param isTiny whether it has few accounts, clients and groups, for tests
 */
record FigureRow(Part part, boolean isTiny) implements Row {
    static final String AERON = "aeron";

    /** Which of them is faster depends on the machine and on the load, so each figure is that of the better one. */
    private static final List<String> RIVAL_MODES = List.of("shared-yield", "dedicated-yield");

    private static final String LOAD = "load --processes --state-kb 64 ";
    private static final String PACES = "--window 1,4096 --rate 20000";

    /** Its followers then wait for the election timeout, as they do when the leader's machine fails. */
    private static final String NO_CLOSED_PORTS = "\nbalsa.transport.links.detect-closed-ports = false";

    /** Balsa's default election timeout and heartbeat interval. */
    private static final String SHORT_AERON_TIMEOUTS = "aeron.cluster.leader.heartbeat.timeout=500ms"
            + " aeron.cluster.leader.heartbeat.interval=50ms aeron.cluster.election.timeout=500ms";

    private static final int COLD_S = 10;
    private static final int SUSTAINED_S = 60;
    private static final int CHANGES = 7;

    /** The published rows that are not measured in pairs have so many times fewer repetitions. */
    private static final int FEWER_REPETITIONS = 5;

    /** Rows that are published together, under one description of the machine and the version. */
    enum Section {
        MAIN("machine"),
        DEPLOYMENT("deployment-machine");

        /** The name of that description's place in the page. */
        final String marker;

        Section(String marker) {
            this.marker = marker;
        }

        String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** In the order in which they run. */
    enum Part {
        LEDGER,
        DEFAULT,
        LEDGER_UUID,
        ROLLING_RESTART,
        HOSTS,
        FAILOVER,
        FAILOVER_TIMEOUT,
        CROWD_TRANSFER,
        CROWD_CLOSE,
        CROWD_KILL,
        READS,
        PLAIN,
        TLS,
        PAGE_CACHE,
        COLD,
        TYPED,
        IDLE_CLIENTS,
        MANY_GROUPS;

        Section section() {
            return EnumSet.range(FAILOVER, PAGE_CACHE).contains(this) ? Section.DEPLOYMENT : Section.MAIN;
        }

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
        return EnumSet.range(Part.LEDGER, Part.PAGE_CACHE).contains(part);
    }

    /** Whether {@code --rows} selects it by the name of its section. */
    boolean isIn(List<String> names) {
        return runsByDefault() && names.contains(part.section().id());
    }

    /** Whether it follows all repetitions of the other rows, so that a time limit costs it first. */
    boolean runsLast() {
        return part == Part.HOSTS;
    }

    private boolean isLedger() {
        return part == Part.LEDGER || part == Part.LEDGER_UUID || part == Part.ROLLING_RESTART;
    }

    private boolean isFailover() {
        return EnumSet.range(Part.FAILOVER, Part.CROWD_KILL).contains(part);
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
        return switch (part) {
            case LEDGER, LEDGER_UUID, DEFAULT, COLD, PAGE_CACHE, FAILOVER, FAILOVER_TIMEOUT -> true;
            default -> false;
        };
    }

    private static boolean isOurs(Peer peer) {
        return peer.name().equals(Results.OURS);
    }

    @Override
    public List<String> modes(Peer peer, List<String> some) {
        if (isOurs(peer) || isFailover()) {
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
            case FAILOVER, FAILOVER_TIMEOUT -> failover("kill") + " --rate 1000";
            case CROWD_TRANSFER -> failover("transfer") + crowd();
            case CROWD_CLOSE -> failover("close") + crowd();
            case CROWD_KILL -> failover("kill") + crowd();
            case DEFAULT -> LOAD + PACES + " --cold " + coldS();
            case PAGE_CACHE -> LOAD + PACES;
            case TYPED, COLD -> LOAD + "--window 4096";
            case PLAIN -> LOAD + "--window 1,4096";
            case TLS -> LOAD + "--window 1,4096 --tls";
            case READS -> LOAD + PACES + " --reads 100";
            case IDLE_CLIENTS -> LOAD + "--window 1 --idle-clients " + (isTiny ? 3 : 200);
            case HOSTS -> "rows groups --parts idle,throughput --groups " + (isTiny ? 12 : 1000);
            case MANY_GROUPS -> "rows groups --parts idle,kill --groups " + (isTiny ? 12 : 10_000);
        };
        return List.of((line + " --durability " + (part == Part.PAGE_CACHE ? "page-cache" : "fsync")).split(" ", -1));
    }

    private String ledger(int accounts) {
        return "ledger --accounts " + (isTiny ? "5000 --rate 200" : accounts + " --rate 20000");
    }

    private String failover(String kind) {
        return "failover --kind " + kind + " --times " + (isTiny ? 1 : CHANGES);
    }

    private String crowd() {
        return isTiny ? " --clients 3 --tls --rate 30" : " --clients 50 --tls --rate 500 --payload 32";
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
        boolean waitsForTimeout = part == Part.FAILOVER_TIMEOUT;
        if (!isOurs(peer)) {
            return waitsForTimeout ? SHORT_AERON_TIMEOUTS : "";
        }
        return ClusterSettings.usualTimes() + timeout + (waitsForTimeout ? NO_CLOSED_PORTS : "");
    }

    @Override
    public int warmupS(int asked) {
        return switch (part) {
            case COLD -> 0;
            // Its first ten seconds are a warm-up too.
            case DEFAULT -> Math.max(1, asked - COLD_S / Plateau.MOST_WARMUPS);
            // Its warm-up has a fixed length.
            case ROLLING_RESTART -> 2 * asked;
            default -> isFailover() ? Math.ceilDiv(asked, 2) : asked;
        };
    }

    @Override
    public int seconds(int asked) {
        return switch (part) {
            case COLD -> coldS();
            case FAILOVER, FAILOVER_TIMEOUT -> 1;
            default -> asked;
        };
    }

    @Override
    public int repetitions(int asked) {
        boolean isPaired = (hasRival() && !isFailover()) || part == Part.PLAIN || part == Part.TLS;
        return isPaired || !runsByDefault() ? asked : Math.ceilDiv(asked, FEWER_REPETITIONS);
    }

    /** The time to start and end, the longest warm-ups, and the measurements. */
    @Override
    public int expectedS(Peer peer, int warmupS, int seconds) {
        int longestS = Plateau.MOST_WARMUPS * warmupS(warmupS);
        return switch (part) {
            case LEDGER -> 40 + longestS + 3 * seconds;
            case LEDGER_UUID -> 22 + longestS + 3 * seconds;
            case ROLLING_RESTART -> 30 + 3 * warmupS + 2 * seconds;
            case FAILOVER, FAILOVER_TIMEOUT -> 5 + warmupS + (isOurs(peer) ? 4 : 20) * CHANGES;
            case CROWD_TRANSFER, CROWD_CLOSE, CROWD_KILL -> 20 + warmupS + (seconds + 6) * CHANGES;
            case DEFAULT -> 6 + coldS() + longestS + 3 * seconds;
            case PAGE_CACHE, READS -> 6 + longestS + 3 * seconds;
            case COLD -> 6 + coldS();
            case TYPED -> 6 + longestS + seconds;
            case PLAIN, TLS -> 6 + longestS + 2 * seconds;
            case IDLE_CLIENTS -> 16 + longestS + 5 * seconds;
            case HOSTS -> 30 + 7 * warmupS + 6 * seconds;
            case MANY_GROUPS -> 120 + 4 * warmupS + 2 * seconds;
        };
    }
}
