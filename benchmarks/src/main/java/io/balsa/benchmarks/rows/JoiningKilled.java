package io.balsa.benchmarks.rows;

import io.balsa.benchmarks.load.LoadClient;
import io.balsa.benchmarks.load.SteadyLoad;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.benchmarks.process.ProcessCluster;
import java.util.Random;

/** What is lost of a state on its way when its sender or receiver is killed (SIGKILL) and started again, {@code --times} each. */
final class JoiningKilled implements Rows.Row {
    @Override
    public void run(RowRun run) throws Exception {
        run.withLargeState(ReceivedState.SETTINGS, cluster -> {
            ReceivedState received = new ReceivedState(cluster);
            received.leader();
            try (LoadClient client = run.connect(cluster)) {
                received.makeNecessary(run, client);
            }
            try (SteadyLoad load = run.startLoad(cluster)) {
                load.awaitAnswers(run.options().ratePerSec());
                received.node().start();
                killAll(run, received);
                ProcessCluster.await("the state", received::isWhole);
                load.awaitAnswers(run.options().ratePerSec());
                long sent = received.leader().facts().applied();
                cluster.awaitApplied(sent);
            }
        });
    }

    private static void killAll(RowRun run, ReceivedState received) throws Exception {
        int kills = 2 * run.options().times();
        long part = ((long) run.options().mebibytes() << 20) / (kills + 1);
        Random random = new Random(kills);
        long least = 0;
        int done = 0;
        for (int kill = 1; kill <= kills && !received.isWhole(); kill++) {
            long enough = Math.max(least, (kill - 1) * part) + 1 + random.nextLong(part);
            ProcessCluster.await("more of the state", () -> received.length() >= enough || received.isWhole());
            boolean isSender = kill % 2 == 0;
            BenchNode victim = isSender ? received.leader() : received.node();
            victim.destroy();
            victim.awaitEnd();
            long before = received.length();
            victim.start();
            long[] lowest = {before};
            ProcessCluster.await("the state going on", () -> {
                long length = received.length();
                lowest[0] = Math.min(lowest[0], length);
                return length > before || received.isWhole();
            });
            least = before;
            done = kill;
            run.find(
                    "kill %d, of the %s at %d MiB, KiB lost"
                            .formatted(kill, isSender ? "sender" : "receiver", before >> 20),
                    (before - lowest[0]) / 1024.0);
        }
        run.find("kills before it was whole", done);
    }
}
