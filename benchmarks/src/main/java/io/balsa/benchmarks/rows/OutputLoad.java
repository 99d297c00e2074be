package io.balsa.benchmarks.rows;

import io.balsa.api.MessageListener;
import io.balsa.benchmarks.load.LoadClient;
import io.balsa.benchmarks.load.Measured;
import io.balsa.benchmarks.load.Pace;
import io.balsa.benchmarks.load.ProcessorTime;
import io.balsa.benchmarks.load.WarmUp;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.balsa.OutputsPeer;
import io.balsa.benchmarks.peer.balsa.OutputsPeer.Output;
import io.balsa.benchmarks.process.ProcessCluster;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.agrona.DirectBuffer;

/** One client whose commands cause outputs, and the count of those that arrive. Outputs arrive on one thread, and results on another. */
final class OutputLoad implements MessageListener, AutoCloseable {
    private static final int WINDOW = 4096;

    /** Of the outputs of the commands in flight, so that a node's budget for messages has room for them. */
    private static final long WINDOW_BYTES = 6 << 20;

    private static final long SECOND_NS = 1_000_000_000;

    private final OutputRun run;
    private final int count;
    private final LoadClient client;
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong gaps = new AtomicLong();

    /** When the result and the output of each command arrived, from {@code firstToken} on. */
    private record Arrivals(long firstToken, long[] resultNs, long[] outputNs) {
        void record(long[] times, long token) {
            if (token >= firstToken && token - firstToken < times.length) {
                times[(int) (token - firstToken)] = System.nanoTime();
            }
        }
    }

    private volatile Arrivals arrivals = new Arrivals(0, new long[0], new long[0]);

    /** @param count of outputs for each command; 0 for plain commands */
    OutputLoad(OutputRun run, Output output, int count) throws Exception {
        this.run = run;
        this.count = count;
        MessageListener listener = output == Output.EVENT || count == 0 ? null : this;
        ProcessCluster cluster = run.cluster();
        int payload = run.options().payload();
        client = new LoadClient(cluster, payload, replies -> {
            Session session =
                    OutputsPeer.connect(cluster.spec(), cluster.ground().members(), listener, new Timed(replies));
            return OutputsPeer.causing(session, payload, output, count);
        });
    }

    /** The baseline of a row. */
    static void findPlain(OutputRun run) throws Exception {
        try (OutputLoad load = new OutputLoad(run, Output.MESSAGE, 0)) {
            load.findPeak("plain");
        }
    }

    /** Also takes events. */
    @Override
    public void onMessage(long index, DirectBuffer output, int offset, int length) {
        Arrivals timed = arrivals;
        timed.record(timed.outputNs, output.getLong(offset, ByteOrder.LITTLE_ENDIAN));
        received.setRelease(received.getPlain() + 1);
    }

    @Override
    public void onMissed() {
        gaps.incrementAndGet();
    }

    /** With a full window. A receiver that falls behind gets fewer outputs in a second than the commands cause. */
    void findPeak(String what) throws Exception {
        long bytes = (long) Math.max(1, count) * run.options().payload();
        Pace full = Pace.closed(Math.clamp(WINDOW_BYTES / bytes, 1, WINDOW));
        if (count > 1) {
            // A receiver that falls behind for long would miss outputs. The load of one output has compiled this code.
            client.run(full, Math.ceilDiv(run.options().warmupS(), 4) * SECOND_NS);
        } else if (!WarmUp.run(
                run.cluster(), client, List.of(full), run.options().warmupS())) {
            run.find(WarmUp.STILL_COMPILING, 1);
        }
        awaitOutputs();
        long before = received.get();
        Measured measured = client.run(full, run.options().seconds() * SECOND_NS);
        long outputs = received.get() - before;
        run.find(what + ", commands/s", measured.throughput());
        if (count > 0) {
            run.find(what + ", received/s", outputs * (double) SECOND_NS / measured.ns());
        }
        if (measured.byProcess() instanceof ProcessorTime(Double leaderUs, Double followerUs, var _)
                && leaderUs != null
                && followerUs != null) {
            run.find(what + ", leader us/command", leaderUs);
            run.find(what + ", follower us/command", followerUs);
        }
        awaitOutputs();
    }

    /** At {@code --rate}. An output that arrives before its result counts as 0. */
    void findDelay() throws Exception {
        long ns = run.options().seconds() * SECOND_NS;
        Pace pace = Pace.open(run.options().ratePerSec());
        int commands =
                Math.toIntExact(run.options().ratePerSec() * run.options().seconds());
        client.run(pace, run.options().warmupS() * SECOND_NS);
        Arrivals timed = new Arrivals(client.sent(), new long[commands], new long[commands]);
        arrivals = timed;
        Measured measured = client.run(pace, ns);
        awaitOutputs();
        Histogram delays = new Histogram(3);
        for (int i = 0; i < Math.min(commands, measured.commands()); i++) {
            delays.recordValue(Math.max(0, timed.outputNs[i] - timed.resultNs[i]));
        }
        run.findings().keep("delay", delays);
        run.find("result, p50 us", measured.us(50));
        run.find("after the result, p50 us", delays.getValueAtPercentile(50) / 1e3);
        run.find("after the result, p99 us", delays.getValueAtPercentile(99) / 1e3);
        if (!measured.isValid()) {
            run.findings().remark("the load fell behind; give a lower --rate");
        }
    }

    private void awaitOutputs() throws Exception {
        ProcessCluster.await("every output", () -> gaps.get() > 0 || received.get() >= client.sent() * count);
        if (gaps.get() > 0) {
            throw new IllegalStateException("the receiver has missed outputs; give a smaller --payload");
        }
    }

    @Override
    public void close() throws Exception {
        client.close();
    }

    private final class Timed implements Replies {
        private final Replies replies;

        Timed(Replies replies) {
            this.replies = replies;
        }

        @Override
        public void onReply(long token) {
            Arrivals timed = arrivals;
            timed.record(timed.resultNs, token);
            replies.onReply(token);
        }

        @Override
        public void onFailure(String why) {
            replies.onFailure(why);
        }

        @Override
        public void onWrongAnswer(String what) {
            replies.onWrongAnswer(what);
        }
    }
}
