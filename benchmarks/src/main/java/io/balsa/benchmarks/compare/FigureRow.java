package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.load.Plateau;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.process.ProcessCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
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

    /** Aeron Cluster needs minutes to work off an overload, so the next rate gets a new cluster after ten seconds. */
    private static final String SWEEP = "load --processes --sweep --cost 200 --cost-kind wait --recovery 10";

    /** In multiples of {@code --seconds}. By default, only the first half of that time then passes before a queue outlasts the timeout. */
    private static final int SWEEP_LENGTH = 4;

    private static final int COLD_S = 10;
    private static final int SUSTAINED_S = 60;
    private static final int CHANGES = 7;

    /** The published rows that are not measured in pairs have so many times fewer repetitions. */
    private static final int FEWER_REPETITIONS = 5;

    /** Names that {@code --rows} takes for sets of rows. {@code plain} is the row that {@code tls} is compared with. */
    static final Map<String, Set<Part>> SELECTIONS = Map.of(
            "main",
                    EnumSet.of(
                            Part.LEDGER,
                            Part.DEFAULT,
                            Part.EMBEDDED,
                            Part.LEDGER_UUID,
                            Part.MESSAGES,
                            Part.EVENTS,
                            Part.ROLLING_RESTART,
                            Part.HOSTS),
            "deployment",
                    EnumSet.of(
                            Part.TLS,
                            Part.DEFAULT,
                            Part.PAGE_CACHE,
                            Part.READS,
                            Part.FAILOVER,
                            Part.FAILOVER_TIMEOUT,
                            Part.CROWD_TRANSFER,
                            Part.CROWD_CLOSE,
                            Part.CROWD_KILL),
            "plain", EnumSet.of(Part.DEFAULT));

    /** In the order in which they run. */
    enum Part {
        LEDGER,
        TLS,
        DEFAULT,
        EMBEDDED,
        LEDGER_UUID,
        PAGE_CACHE,
        OVERLOAD,
        OVERLOAD_READS,
        OVERLOAD_CROWD,
        FAILOVER,
        FAILOVER_TIMEOUT,
        CROWD_TRANSFER,
        CROWD_CLOSE,
        CROWD_KILL,
        READS,
        MESSAGES,
        EVENTS,
        ROLLING_RESTART,
        HOSTS,
        COLD,
        TYPED,
        IDLE_CLIENTS,
        MANY_GROUPS;

        boolean isFailover() {
            return EnumSet.range(FAILOVER, CROWD_KILL).contains(this);
        }

        boolean isSweep() {
            return EnumSet.range(OVERLOAD, OVERLOAD_CROWD).contains(this);
        }

        /** The offered rates of a sweep, as multiples of the capacity. */
        List<Double> shares() {
            return this == OVERLOAD ? List.of(0.2, 0.5, 0.8, 1.0, 2.0, 5.0, 10.0) : List.of(2.0, 10.0);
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
        return EnumSet.range(Part.LEDGER, Part.HOSTS).contains(part);
    }

    /** Whether one of the names is a selection that has it. */
    boolean isIn(List<String> names) {
        return names.stream()
                .anyMatch(name -> SELECTIONS.getOrDefault(name, Set.of()).contains(part));
    }

    /** The rows in the order of that repetition. Balsa runs last in the even ones, so there TLS follows the plain text, to stay next to it. */
    static List<Row> inTurn(List<Row> rows, int repetition) {
        List<Row> turn = new ArrayList<>(rows);
        int tls = indexOf(Part.TLS, rows);
        int plain = indexOf(Part.DEFAULT, rows);
        if (repetition % 2 == 0 && tls >= 0 && plain >= 0) {
            Collections.swap(turn, tls, plain);
        }
        return turn;
    }

    private static int indexOf(Part part, List<Row> rows) {
        return rows.stream()
                .map(row -> row instanceof FigureRow figure && figure.part == part)
                .toList()
                .indexOf(true);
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
        return switch (part) {
            case LEDGER, LEDGER_UUID, DEFAULT, EMBEDDED, COLD, PAGE_CACHE, OVERLOAD, FAILOVER, FAILOVER_TIMEOUT -> true;
            default -> false;
        };
    }

    private static boolean isOurs(Peer peer) {
        return peer.name().equals(Results.OURS);
    }

    @Override
    public List<String> modes(Peer peer, List<String> some) {
        if (isOurs(peer) || part.isFailover() || part.isSweep()) {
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
            case EMBEDDED -> "load --place embedded --state-kb 64 " + PACES;
            case PAGE_CACHE -> LOAD + PACES;
            case TYPED, COLD -> LOAD + "--window 4096";
            case TLS -> LOAD + PACES + " --cold " + coldS() + " --tls";
            case OVERLOAD -> sweep();
            case OVERLOAD_READS -> sweep() + " --reads 100";
            case OVERLOAD_CROWD -> sweep() + " --tls --clients " + (isTiny ? 3 : 50);
            case READS -> LOAD + PACES + " --reads 100";
            case MESSAGES -> "rows messages --payload 64 --sessions " + (isTiny ? 10 : 1000);
            case EVENTS -> "rows events --payload 64";
            case IDLE_CLIENTS -> LOAD + "--window 1 --idle-clients " + (isTiny ? 3 : 200);
            case HOSTS -> "rows groups --parts idle,throughput --groups " + (isTiny ? 12 : 1000);
            case MANY_GROUPS -> "rows groups --parts idle,kill --groups " + (isTiny ? 12 : 10_000);
        };
        return List.of((line + " --durability " + (part == Part.PAGE_CACHE ? "page-cache" : "fsync")).split(" ", -1));
    }

    private String ledger(int accounts) {
        return "ledger --accounts " + (isTiny ? "5000 --rate 200" : accounts + " --rate 20000");
    }

    private String sweep() {
        return SWEEP + " --shares "
                + part.shares().stream().map(String::valueOf).collect(Collectors.joining(","));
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
        String timeout = isTiny && !part.isSweep() ? "\nbalsa.limits.submit-timeout = 1m" : "";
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
            // Its warm-up has a fixed length.
            case ROLLING_RESTART -> 2 * asked;
            // The cost sets the capacity, and Aeron Cluster starts anew after each overload.
            case OVERLOAD, OVERLOAD_READS -> Math.ceilDiv(asked, 2);
            default -> part.isFailover() ? Math.ceilDiv(asked, 2) : asked;
        };
    }

    @Override
    public int seconds(int asked) {
        return switch (part) {
            case COLD -> coldS();
            case FAILOVER, FAILOVER_TIMEOUT -> 1;
            case OVERLOAD, OVERLOAD_READS, OVERLOAD_CROWD -> isTiny ? asked : SWEEP_LENGTH * asked;
            default -> asked;
        };
    }

    @Override
    public int repetitions(int asked) {
        if (part.isSweep()) {
            return 1;
        }
        boolean isPaired = (hasRival() && !part.isFailover()) || part == Part.TLS;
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
            case DEFAULT, TLS -> 6 + coldS() + longestS + 3 * seconds;
            case EMBEDDED, PAGE_CACHE, READS -> 6 + longestS + 3 * seconds;
            case MESSAGES -> 60 + 4 * longestS + 2 * warmupS + 7 * seconds;
            case EVENTS -> 20 + 2 * longestS + 2 * warmupS + 4 * seconds;
            case COLD -> 6 + coldS();
            case TYPED -> 6 + longestS + seconds;
            case OVERLOAD, OVERLOAD_READS, OVERLOAD_CROWD ->
                (isOurs(peer) ? 1 : 4) * (10 + longestS) + (1 + part.shares().size()) * (seconds(seconds) + 5);
            case IDLE_CLIENTS -> 16 + longestS + 5 * seconds;
            case HOSTS -> 30 + 7 * warmupS + 6 * seconds;
            case MANY_GROUPS -> 120 + 4 * warmupS + 2 * seconds;
        };
    }
}
