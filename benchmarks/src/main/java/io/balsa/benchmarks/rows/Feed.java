package io.balsa.benchmarks.rows;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.benchmarks.load.LoadClient;
import io.balsa.benchmarks.load.Measured;
import io.balsa.benchmarks.load.Pace;
import io.balsa.benchmarks.load.SteadyLoad;
import io.balsa.benchmarks.peer.balsa.BalsaPeer;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/** The feed, read by a remote client: how fast it replays the journal, how far it lags, and what a reader that stalls costs the writers. */
final class Feed implements Rows.Row {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int WINDOW = 256;
    private static final int ROUNDS = 3;
    private static final String CURSOR = "stalled";

    @Override
    public void run(RowRun run) throws Exception {
        run.withCluster(cluster -> {
            try (RaftClient reader = connect(run, cluster)) {
                replay(run, reader, run.fill(cluster));
                Histogram lags = lag(run, cluster, reader);
                run.findings().keep("lag", lags);
                run.find("due to delivered, p50 us", lags.getValueAtPercentile(50) / 1e3);
                run.find("due to delivered, p99 us", lags.getValueAtPercentile(99) / 1e3);
                stall(run, cluster, reader);
            }
        });
    }

    private static RaftClient connect(RowRun run, ProcessCluster cluster) {
        return BalsaPeer.client(
                run.options().spec(Path.of("")), cluster.ground().members());
    }

    private static void replay(RowRun run, RaftClient reader, long commands) {
        List<Double> rates = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            long beganNs = System.nanoTime();
            try (CommandFeed feed = reader.tail(1)) {
                for (long read = 0; read < commands; ) {
                    int count = feed.poll(command -> {}, PATIENCE);
                    require(count > 0, "the feed ends after " + read + " of " + commands + " commands");
                    read += count;
                }
            }
            rates.add(run.mebibytesPerSec(commands, System.nanoTime() - beganNs));
        }
        run.findings().find("replay, MiB of commands/s", rates);
    }

    /** The lag counts from the time at which a command was due, so it includes the commit. */
    private static Histogram lag(RowRun run, ProcessCluster cluster, RaftClient reader) throws InterruptedException {
        long rate = run.options().ratePerSec();
        Histogram lags = new Histogram(3);
        try (CommandFeed feed = reader.tail(CommandFeed.END)) {
            while (feed.position() == CommandFeed.END) {
                feed.poll(command -> {}, POLL);
            }
            try (SteadyLoad load = run.startLoad(cluster)) {
                while (lags.getTotalCount() < rate * run.options().seconds()) {
                    int count = feed.poll(
                            command -> {
                                long token = command.buffer().getLong(command.offset(), ByteOrder.LITTLE_ENDIAN);
                                if (token >= rate * run.options().warmupS()) {
                                    lags.recordValue(System.nanoTime() - load.dueAtNs(token));
                                }
                            },
                            PATIENCE);
                    require(count > 0 && load.lost() == 0, "commands were refused or lost; give a lower --rate");
                }
            }
        }
        return lags;
    }

    /** Runs with and without the reader alternate. */
    private static void stall(RowRun run, ProcessCluster cluster, RaftClient reader) throws Exception {
        List<Double> costs = new ArrayList<>();
        try (LoadClient client = run.connect(cluster)) {
            saturate(run, client);
            for (int round = 0; round < ROUNDS; round++) {
                Measured before = saturate(run, client);
                Measured stalled;
                try (CommandFeed feed = reader.tail(CURSOR, 1)) {
                    require(feed.poll(command -> {}, PATIENCE) > 0, "the feed does not begin");
                    stalled = saturate(run, client);
                }
                reader.deleteCursor(CURSOR, PATIENCE).join();
                costs.add(100 * (1 - stalled.throughput() / before.throughput()));
            }
        }
        run.findings().find("stalled reader, % of throughput", costs);
    }

    private static Measured saturate(RowRun run, LoadClient client) throws IOException, InterruptedException {
        return client.run(Pace.closed(WINDOW), run.options().seconds() * RowRun.SECOND_NS / ROUNDS);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }
}
