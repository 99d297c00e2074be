package io.balsa.benchmarks.load;

import io.balsa.benchmarks.command.PeerOptions;
import io.balsa.benchmarks.engine.TemporaryCertificates;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.process.Machines;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code ./balsa bench load} is told. Filled in by picocli, then only read. */
final class LoadOptions extends PeerOptions {
    @Option(
            names = "--place",
            defaultValue = "REMOTE",
            paramLabel = "PLACE",
            description = "Where the client stands: remote (over the network) or embedded (default: remote).")
    private Place place = Place.REMOTE;

    @Option(
            names = "--processes",
            description = "A process for each node and one for the client, instead of one for all (all but microraft).")
    private boolean processes;

    @Mixin
    private Machines machines = new Machines();

    @Option(names = "--single", description = "One node instead of three, in this process (balsa, typed).")
    private boolean single;

    @Option(names = "--tls", description = "TLS on all links, with temporary certificates (balsa, typed).")
    private boolean tls;

    @Option(
            names = "--state-kb",
            paramLabel = "KIB",
            description =
                    "For balsa with a process for each node: the size of a snapshot; with 0 the log is never compacted."
                            + " For typed: the newest commands that each node keeps on its heap (default: 0).")
    private int stateKb;

    @Option(
            names = "--window",
            split = ",",
            paramLabel = "COMMANDS",
            description =
                    "Closed loops: commands under way at a time, one run each (default: 1,16,256,4096, and none with"
                            + " --rate).")
    private List<Integer> windows = List.of();

    @Option(
            names = "--rate",
            split = ",",
            paramLabel = "PER-SECOND",
            description = "Open loops: commands per second, each due at its time, one run each (default: none).")
    private List<Long> rates = List.of();

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Instead of --window and --rate: a closed loop of so many remote clients, each with its own"
                    + " session and one command in flight; for balsa, aeron and floor (default: one client).")
    private @Nullable Integer clients;

    @Option(
            names = "--idle-clients",
            paramLabel = "N",
            description =
                    "For balsa: afterwards connects so many clients that make no calls, measures the processor time"
                            + " without commands, and repeats the loads beside them (default: 0).")
    private int idleClients;

    @Option(
            names = "--cold",
            paramLabel = "SECONDS",
            description = "Before the warm-up, also measures the largest window for this long, from the first command"
                    + " on (default: 0).")
    private int coldS;

    @Option(
            names = "--reads",
            paramLabel = "PERCENT",
            description = "For balsa with one client: the share of calls that are linearizable reads instead of"
                    + " commands. All columns then count both (default: 0).")
    private int readsPercent;

    @Override
    public void check() {
        super.check();
        checkReads();
        if (!peer().supports(place)) {
            throw new IllegalArgumentException(
                    peer().name() + " cannot be measured with a client that is " + place.word());
        }
        machines.check();
        if (single && processes()) {
            throw new IllegalArgumentException("--single cannot be combined with --processes or --node");
        }
        if (tls && !peer().supportsTls()) {
            throw new IllegalArgumentException(peer().name() + " is measured in plain text only; leave out --tls");
        }
        if (stateKb < 0) {
            throw new IllegalArgumentException("--state-kb is 0 or more");
        }
        if (processes()) {
            ProcessCluster.distributed(peer());
            if (place != Place.REMOTE) {
                throw new IllegalArgumentException("with --processes the client is remote");
            }
        }
        if (clients != null) {
            checkClients();
        }
        if (idleClients < 0 || (idleClients > 0 && !peer().name().equals("balsa"))) {
            throw new IllegalArgumentException("--idle-clients is 0 or more, and needs --peer balsa");
        }
        Pace largest = largestWindow();
        if (coldS < 0 || (coldS > 0 && largest.isOpen())) {
            throw new IllegalArgumentException("--cold is 0 or more, and needs a --window");
        }
    }

    private void checkReads() {
        if (readsPercent < 0 || readsPercent > 100) {
            throw new IllegalArgumentException("--reads is 0 to 100, not " + readsPercent);
        }
        if (readsPercent > 0 && (!peer().supportsReads() || clients != null)) {
            throw new IllegalArgumentException("--reads needs --peer balsa, and cannot be combined with --clients");
        }
    }

    int readsPercent() {
        return readsPercent;
    }

    int coldS() {
        return coldS;
    }

    /** An open loop only if there is no closed one. */
    Pace largestWindow() {
        return Collections.max(paces(), Comparator.comparingInt(pace -> pace.isOpen() ? 0 : pace.window()));
    }

    int idleClients() {
        return idleClients;
    }

    private void checkClients() {
        if (!peer().supportsManyClients()) {
            throw new IllegalArgumentException(
                    peer().name() + " is measured with one client only; leave out --clients");
        }
        if (place != Place.REMOTE || processes() || !windows.isEmpty() || !rates.isEmpty()) {
            throw new IllegalArgumentException(
                    "--clients cannot be combined with --window, --rate, --processes or --place embedded");
        }
    }

    /** How many clients are connected. */
    int clients() {
        return clients == null ? 1 : clients;
    }

    /** With 0, new processes are measured. */
    @Override
    protected int leastWarmupS() {
        return 0;
    }

    Place place() {
        return place;
    }

    /** Whether each node has a process of its own. */
    boolean processes() {
        return processes || machines.areGiven();
    }

    Machines machines() {
        return machines;
    }

    boolean isSingle() {
        return single;
    }

    /** The cluster of a run in that directory, which gets its certificates. */
    Spec prepare(Path directory) throws IOException {
        return spec(directory)
                .withState(stateKb * 1024L, tls ? TemporaryCertificates.issue(directory, Spec.NODES) : "");
    }

    @Override
    protected String settings() {
        return processes && !machines.areGiven()
                ? ProcessCluster.settings(ProcessCluster.distributed(peer()), spec(Path.of("")))
                : peer().settings(spec(Path.of("")));
    }

    @Override
    protected String scene() {
        String who = clients == null ? place.word() + " client, " : clients + " remote clients, ";
        String reads = readsPercent == 0 ? "" : ", " + readsPercent + " % linearizable reads";
        return who + layout() + (tls ? ", TLS" : "") + reads;
    }

    private String layout() {
        if (processes()) {
            return machines.areGiven() ? "nodes on other machines" : "a process for each node";
        }
        return single ? "one node" : "three nodes in one process";
    }

    /** Closed loops first. */
    List<Pace> paces() {
        if (clients != null) {
            return List.of(Pace.clients(clients));
        }
        List<Pace> paces = new ArrayList<>();
        if (windows.isEmpty() && rates.isEmpty()) {
            return List.of(Pace.closed(1), Pace.closed(16), Pace.closed(256), Pace.closed(4096));
        }
        windows.forEach(window -> paces.add(Pace.closed(window)));
        rates.forEach(rate -> paces.add(Pace.open(rate)));
        return paces;
    }
}
