package io.balsa.benchmarks.ledger;

import io.balsa.benchmarks.command.MeasureOptions;
import io.balsa.benchmarks.command.PeerOptions;
import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.peer.Accounts;
import io.balsa.benchmarks.peer.Choice;
import io.balsa.benchmarks.peer.Cost;
import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.NamedAccounts;
import io.balsa.benchmarks.peer.Network;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.aeron.AeronClusterPeer;
import io.balsa.benchmarks.peer.balsa.TypedPeer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code ./balsa bench ledger}. Filled in by picocli, then only read. */
final class LedgerOptions extends MeasureOptions {
    private static final int MAX_ACCOUNTS = 100_000_000;
    private static final List<String> PEERS = List.of("balsa", "aeron");
    private static final List<String> DURABILITIES = List.of(PeerOptions.FSYNC, PeerOptions.PAGE_CACHE);

    enum Scenario {
        FIGURES,
        PEAK,
        SNAPSHOTS,
        FAULTS,
        ROLLING_RESTART;

        boolean disrupts() {
            return this == FAULTS || this == ROLLING_RESTART;
        }

        boolean measuresSnapshots() {
            return this == FIGURES || this == SNAPSHOTS;
        }

        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            description = "figures; peak for only the rates and processor times, also with futures; snapshots for the"
                    + " figures without the restart; or for Balsa alone faults or rolling-restart (default:"
                    + " figures).")
    private String scenario = Scenario.FIGURES.word();

    @Option(
            names = "--keys",
            paramLabel = "KIND",
            description = "dense, or uuid for accounts that also have a name and an index on it (default: dense).")
    private String keys = "dense";

    @Option(names = "--priority", description = "Gives Balsa's member 1 a higher priority.")
    boolean hasPriority;

    @Option(names = "--accounts", paramLabel = "N", description = "Accounts in the ledger (default: 1000000).")
    int accounts = 1_000_000;

    @Option(
            names = "--rate",
            paramLabel = "PER-SECOND",
            description = "Transfers per second while latencies are measured (default: 20000).")
    long ratePerSec = 20_000;

    @Option(
            names = "--sustain",
            paramLabel = "SECONDS",
            description = "After the warm-up, also measures full load for this long, with the automatic snapshots that"
                    + " it causes. Aeron Cluster takes none (default: 0).")
    int sustainS;

    @Option(
            names = "--snapshots",
            paramLabel = "N",
            description = "Measures the latency through so many snapshots, one after the other, and reports each and"
                    + " their medians (default: 1).")
    int snapshots = 1;

    @Option(
            names = "--logs",
            paramLabel = "DIR",
            description = "Keeps the logs of the nodes there. They are empty unless the variable BALSA_LOG_LEVEL is"
                    + " set, for example to INFO (default: none).")
    @Nullable
    Path logs;

    @Option(names = "--runs", paramLabel = "N", description = "Repetitions, each with new processes (default: 1).")
    int runs = 1;

    @Option(names = "--peers", split = ",", paramLabel = "PEER", description = "balsa or aeron (default: both).")
    private @Nullable List<String> peers;

    @Option(
            names = "--durability",
            split = ",",
            paramLabel = "LEVEL",
            description = "fsync or page-cache (default: both).")
    List<String> durabilities = DURABILITIES;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "For the report as JSON, with the latency of every 100 ms (default: none).")
    @Nullable
    Path report;

    @Option(
            names = "--aeron-mode",
            paramLabel = "MODE",
            description = "The mode of Aeron Cluster; an unknown one lists them (default: shared-yield).")
    private String aeronMode = "shared-yield";

    @Option(names = "--network", paramLabel = "KIND", description = Network.HELP)
    private String network = Network.LOOPBACK.word();

    @Option(
            names = "--set",
            paramLabel = "HOCON",
            description = "Further settings of Balsa's nodes and client (default: none). " + ClusterSettings.REPLACED)
    private String settings = "";

    @Override
    public void check() {
        super.check();
        Network.of(network);
        if (accounts < 2 || accounts > MAX_ACCOUNTS) {
            throw new IllegalArgumentException("--accounts is 2 to " + MAX_ACCOUNTS + ", not " + accounts);
        }
        if (runs < 1 || ratePerSec < 1) {
            throw new IllegalArgumentException("--runs and --rate are 1 or more");
        }
        if (sustainS < 0 || (sustainS > 0 && scenario().disrupts())) {
            throw new IllegalArgumentException(
                    "--sustain is 0 or more, and needs --scenario figures, peak or snapshots");
        }
        if (snapshots < 1 || (snapshots > 1 && !scenario().measuresSnapshots())) {
            throw new IllegalArgumentException("--snapshots is 1 or more, and needs --scenario figures or snapshots");
        }
        Choice.of("kind of keys", keys, List.of("dense", "uuid"), Function.identity());
        peers().forEach(name -> Choice.of("peer", name, PEERS, Function.identity()));
        if (scenario().disrupts() && peers().contains("aeron")) {
            throw new IllegalArgumentException("--scenario " + scenario + " runs only Balsa; leave out --peers");
        }
        durabilities.forEach(name -> Choice.of("durability", name, DURABILITIES, Function.identity()));
        Choice.of("mode of aeron", aeronMode, peer("aeron").modes(), Function.identity());
    }

    boolean hasNames() {
        return keys.equals("uuid");
    }

    Scenario scenario() {
        return Choice.of("scenario", scenario, List.of(Scenario.values()), Scenario::word);
    }

    List<String> peers() {
        if (peers != null) {
            return peers;
        }
        return scenario().disrupts() ? List.of("balsa") : PEERS;
    }

    static DistributedPeer peer(String name) {
        return name.equals("balsa") ? new TypedPeer() : new AeronClusterPeer();
    }

    Spec spec(DistributedPeer peer, String durability, Path directory) {
        boolean isBalsa = peer instanceof TypedPeer;
        String preferred = hasPriority ? "\npreferred = " + Disruptions.PREFERRED : "";
        return new Spec(
                isBalsa ? peer.usualMode() : aeronMode,
                durability.equals(PeerOptions.FSYNC),
                hasNames() ? NamedAccounts.TRANSFER_BYTES : Accounts.COMMAND_BYTES,
                directory,
                isBalsa ? (peer.usualSettings() + preferred + "\n" + settings).strip() : "",
                0,
                accounts,
                hasNames(),
                Network.of(network),
                Cost.NONE);
    }

    @Override
    protected boolean needsDisk() {
        return true;
    }

    @Override
    protected int untoldWarmupS() {
        return 9;
    }

    @Override
    protected int untoldSeconds() {
        return 5;
    }
}
