package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.command.MeasureCommand;
import io.balsa.benchmarks.command.MeasureOptions;
import io.balsa.benchmarks.command.PeerOptions;
import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.load.LoadCommand;
import io.balsa.benchmarks.load.Pace;
import io.balsa.benchmarks.load.WarmUp;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ./balsa bench cluster}. */
@Command(
        name = "cluster",
        description = "One closed loop of bench load, for a look or for a profiler: any number of Balsa's nodes in this"
                + " process, with a counter as their state machine and a caller on the leader.")
public final class ClusterCommand extends MeasureCommand {
    private static final int MOST_NODES = 9;

    @Mixin
    private Options options = new Options();

    @Override
    protected MeasureOptions options() {
        return options;
    }

    @Override
    protected int run(PrintWriter out) throws Exception {
        Pace pace = Pace.closed(options.window);
        ClusterSettings settings = new ClusterSettings(options.durability, options.profile, options.settings);
        try (CounterFixture fixture = CounterFixture.start(settings, options.nodes, options.payload)) {
            out.printf(
                    "nodes in one JVM: %d, %s, %s, %d bytes%n",
                    options.nodes, options.profile, options.durability, options.payload);
            LoadCommand.printHead(out);
            WarmUp.run(fixture.cluster(), fixture.client(), List.of(pace), options.warmupS());
            LoadCommand.print(out, fixture.client().run(pace, TimeUnit.SECONDS.toNanos(options.seconds())));
        }
        return 0;
    }

    private static final class Options extends MeasureOptions {
        @Option(names = "--window", paramLabel = "COMMANDS", description = "Commands in flight (default: 256).")
        private int window = 256;

        @Option(names = "--payload", paramLabel = "BYTES", description = "Of a command (default: 256).")
        private int payload = 256;

        @Option(names = "--nodes", paramLabel = "N", description = "Members, up to " + MOST_NODES + " (default: 3).")
        private int nodes = 3;

        @Option(names = "--durability", paramLabel = "LEVEL", description = "page-cache or fsync (default: fsync).")
        private String durability = PeerOptions.FSYNC;

        @Option(
                names = "--profile",
                paramLabel = "PROFILE",
                description = "low-latency or balanced (default: low-latency).")
        private String profile = "low-latency";

        @Option(
                names = "--set",
                paramLabel = "HOCON",
                description = "Further settings of the nodes (default: none). " + ClusterSettings.REPLACED)
        private String settings = "";

        @Override
        public void check() {
            super.check();
            if (nodes < 1 || nodes > MOST_NODES || payload < 1) {
                throw new IllegalArgumentException("--nodes is 1 to " + MOST_NODES + ", --payload 1 or more");
            }
        }

        @Override
        protected boolean needsDisk() {
            return durability.equals(PeerOptions.FSYNC);
        }

        @Override
        protected int untoldSeconds() {
            return 10;
        }
    }
}
