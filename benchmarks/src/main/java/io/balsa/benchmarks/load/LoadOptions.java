package io.balsa.benchmarks.load;

import io.balsa.benchmarks.command.PeerOptions;
import io.balsa.benchmarks.engine.TemporaryCertificates;
import io.balsa.benchmarks.peer.Choice;
import io.balsa.benchmarks.peer.Cost;
import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.ManyClients;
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
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code ./balsa bench load} is told. Filled in by picocli, then only read. */
final class LoadOptions extends PeerOptions {
    private static final int MAX_COST_US = 1_000_000;

    /** At this cost the bystander alone takes a tenth of the capacity. */
    private static final int MAX_SWEEP_COST_US = 10_000;

    /** Long enough for a queue to outgrow the default timeout in the first half. */
    private static final int SWEEP_SECONDS = 20;

    /** While the capacity is measured, the work in flight is the timeout divided by this: many rounds of replication. */
    private static final int CAPACITY_WORK_DIVISOR = 10;

    private static final int MAX_CAPACITY_WINDOW = 4096;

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
                    "Closed loops: commands under way at a time, one run each. With --sweep, the loop that measures"
                            + " the capacity (default: 1,16,256,4096; none with --rate; with --sweep, as many as cost a"
                            + " tenth of --timeout, at most 4096).")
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
                    + " session and one command in flight; for balsa, aeron and floor. With --sweep, for balsa: so"
                    + " many clients share the load, each with its own thread and driver (default: one client).")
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
            description =
                    "For balsa, with one client or --sweep: the share of calls that are linearizable reads instead of"
                            + " commands. All columns then count both (default: 0).")
    private int readsPercent;

    @Option(
            names = "--cost",
            paramLabel = "MICROS",
            description = "For balsa and aeron: the time that the state machine spends on each command and each query"
                    + " (default: 0).")
    private int costUs;

    @Option(
            names = "--cost-kind",
            paramLabel = "KIND",
            description =
                    "compute or wait. Nodes that wait behave as if each had a processor of its own (default: compute).")
    private @Nullable String costKind;

    @Mixin
    private SweepOptions sweep = new SweepOptions();

    @Override
    protected void describeDefaults(Map<String, String> texts) {
        super.describeDefaults(texts);
        texts.put("default-mode", "its first, and with --sweep balanced or shared-backoff");
        texts.put("default-seconds", super.untoldSeconds() + ", and " + SWEEP_SECONDS + " with --sweep");
    }

    @Override
    public void check() {
        // First, because the default mode of a sweep exists only for some peers.
        checkCost();
        super.check();
        sweep.check();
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
        if (sweep.isOn()) {
            checkSweep();
        } else if (clients != null) {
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
        if (readsPercent > 0 && !peer().supportsReads()) {
            String why = peer().name().equals("aeron")
                    ? ": Aeron Cluster has no reads outside its log, so a read costs it as much as a command"
                    : "";
            throw new IllegalArgumentException("--reads needs --peer balsa" + why);
        }
        if (readsPercent > 0 && clients != null && !sweep.isOn()) {
            throw new IllegalArgumentException("--reads can be combined with --clients only in a --sweep");
        }
    }

    private void checkCost() {
        if ((costUs != 0 || sweep.isOn()) && !peer().supportsCost()) {
            throw new IllegalArgumentException("--cost and --sweep need --peer balsa or aeron");
        }
        int maxUs = sweep.isOn() ? MAX_SWEEP_COST_US : MAX_COST_US;
        if (cost().us() < 0 || cost().us() > maxUs) {
            throw new IllegalArgumentException("--cost is 0 to " + maxUs + " microseconds"
                    + (sweep.isOn() ? " with --sweep" : "") + ", not " + costUs);
        }
        if (costKind != null && costUs == 0) {
            throw new IllegalArgumentException("--cost-kind needs a --cost");
        }
    }

    private void checkSweep() {
        if (!rates.isEmpty() || windows.size() > 1 || idleClients != 0 || coldS != 0) {
            throw new IllegalArgumentException(
                    "--sweep cannot be combined with --rate, --idle-clients, --cold or more than"
                            + " one --window; --shares selects its rates");
        }
        if (spec(Path.of("")).settings().contains("submit-timeout")) {
            throw new IllegalArgumentException("with --sweep, use --timeout instead of setting submit-timeout");
        }
        if (clients() < 1 || clients() >= ManyClients.MAX_CLIENTS) {
            throw new IllegalArgumentException(
                    "with --sweep, --clients is 1 to " + (ManyClients.MAX_CLIENTS - 1) + ", not " + clients);
        }
        if (clients() > 1
                && (place != Place.REMOTE || !ProcessCluster.distributed(peer()).supportsIndependentClients())) {
            throw new IllegalArgumentException("with --sweep, --clients needs --peer balsa and --place remote");
        }
    }

    private Cost cost() {
        List<Cost> kinds = List.of(new Cost(costUs, false), new Cost(costUs, true));
        return costKind == null ? kinds.getFirst() : Choice.of("kind of cost", costKind, kinds, Cost::kind);
    }

    SweepOptions sweep() {
        return sweep;
    }

    /** The closed loop of a sweep. */
    Pace capacityPace() {
        long calls = sweep.timeout().toMillis() * 1000 / CAPACITY_WORK_DIVISOR / Math.max(1, costUs);
        return Pace.closed(windows.isEmpty() ? Math.clamp(calls, 1, MAX_CAPACITY_WINDOW) : windows.getFirst());
    }

    SweepReport.Workload workload() {
        return new SweepReport.Workload(
                place.word(),
                clients(),
                tls,
                readsPercent,
                cost(),
                (int) sweep.timeout().toMillis(),
                seconds(),
                (int) sweep.recoveryLimit().toSeconds());
    }

    /** A mode that spins would take the processors from the state machines. */
    @Override
    protected String untoldMode() {
        return sweep.isOn() ? ProcessCluster.distributed(peer()).usualMode() : super.untoldMode();
    }

    @Override
    protected int untoldSeconds() {
        return sweep.isOn() ? SWEEP_SECONDS : super.untoldSeconds();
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
        return specOfLoad(directory)
                .withState(stateKb * 1024L, tls ? TemporaryCertificates.issue(directory, Spec.NODES) : "");
    }

    /** Other loads lengthen the election timeout, which in a sweep would hide the elections that overload causes. */
    private Spec specOfLoad(Path directory) {
        Spec spec = spec(directory).withCost(cost());
        if (!sweep.isOn()) {
            return spec;
        }
        DistributedPeer peer = ProcessCluster.distributed(peer());
        return spec.withDefaults(peer.callTimeoutSetting(sweep.timeout())).withDefaults(peer.usualSettings());
    }

    @Override
    protected String settings() {
        Spec spec = specOfLoad(Path.of(""));
        String told = processes && !machines.areGiven()
                ? ProcessCluster.settings(ProcessCluster.distributed(peer()), spec)
                : peer().settings(spec);
        return (sweep.isOn() ? told.replace("\n", ", ") : told) + cost().remark();
    }

    @Override
    protected String scene() {
        String who = clients() == 1 ? place.word() + " client, " : clients + " remote clients, ";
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
        if (sweep.isOn()) {
            return List.of(capacityPace());
        }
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
