package io.balsa.benchmarks.rows;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.benchmarks.load.LoadClient;
import io.balsa.benchmarks.load.Measured;
import io.balsa.benchmarks.load.Pace;
import io.balsa.benchmarks.peer.balsa.BalsaPeer;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;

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
                try (RaftClient writer = connect(run, cluster)) {
                    lag(run, reader, writer, run.options().warmupS());
                    Histogram lags = lag(run, reader, writer, run.options().seconds());
                    run.findings().keep("lag", lags);
                    run.find("due to delivered, p50 us", lags.getValueAtPercentile(50) / 1e3);
                    run.find("due to delivered, p99 us", lags.getValueAtPercentile(99) / 1e3);
                }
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

    /** Each command holds the time at which it was due, so the lag includes its commit. */
    private static Histogram lag(RowRun run, RaftClient reader, RaftClient writer, int seconds) {
        long commands = run.options().ratePerSec() * seconds;
        Histogram lags = new Histogram(3);
        try (CommandFeed feed = reader.tail(CommandFeed.END)) {
            while (feed.position() == CommandFeed.END) {
                feed.poll(command -> {}, POLL);
            }
            var sending = CompletableFuture.runAsync(() -> send(run, writer, commands), Thread.ofPlatform()::start);
            while (lags.getTotalCount() < commands) {
                int count = feed.poll(
                        command -> lags.recordValue(System.nanoTime()
                                - command.buffer().getLong(command.offset(), ByteOrder.LITTLE_ENDIAN)),
                        PATIENCE);
                require(count > 0, "commands were refused or lost; give a lower --rate");
            }
            sending.join();
        }
        return lags;
    }

    private static void send(RowRun run, RaftClient writer, long commands) {
        UnsafeBuffer command = new UnsafeBuffer(new byte[run.options().payload()]);
        AtomicLong refused = new AtomicLong();
        long beganNs = System.nanoTime();
        for (long sent = 0; sent < commands; sent++) {
            long dueNs = beganNs + sent * RowRun.SECOND_NS / run.options().ratePerSec();
            while (dueNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
            command.putLong(0, dueNs, ByteOrder.LITTLE_ENDIAN);
            var unused = writer.submit(command, 0, command.capacity())
                    .thenAccept(outcome -> refused.addAndGet(outcome.isApplied() ? 0 : 1));
            require(refused.get() == 0, "commands were refused; give a lower --rate");
        }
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
