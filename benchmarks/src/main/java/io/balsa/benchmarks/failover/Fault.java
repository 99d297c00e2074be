package io.balsa.benchmarks.failover;

import io.balsa.benchmarks.peer.Choice;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.benchmarks.process.Ground;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** What is done to a leader, and undone. */
enum Fault {
    /** SIGKILL of its process. */
    KILL {
        @Override
        void inject(ProcessCluster cluster, BenchNode leader) {
            leader.destroy();
        }

        @Override
        void heal(ProcessCluster cluster, BenchNode node) throws IOException, InterruptedException {
            node.awaitEnd();
            node.start();
        }
    },
    /** It is told to close, and the process ends. */
    CLOSE {
        @Override
        void inject(ProcessCluster cluster, BenchNode leader) throws IOException {
            leader.close();
        }

        @Override
        void heal(ProcessCluster cluster, BenchNode node) throws IOException, InterruptedException {
            KILL.heal(cluster, node);
        }
    },
    /** SIGSTOP of its process, and SIGCONT in the end. */
    STOP {
        @Override
        void inject(ProcessCluster cluster, BenchNode leader) throws IOException, InterruptedException {
            leader.stop();
        }

        @Override
        void heal(ProcessCluster cluster, BenchNode node) throws IOException, InterruptedException {
            node.resume();
        }
    },
    /** Its cable is pulled: it reaches neither the others nor the client. */
    PARTITION {
        @Override
        Ground ground(Path directory) throws IOException {
            return Ground.withNetwork(directory);
        }
    },
    /** Its disk does not go on: writes and syncs wait. */
    STALLED_DISK {
        @Override
        Ground ground(Path directory) throws IOException {
            return Ground.withDisks(directory);
        }
    },
    /** It hands the lead to the next node, and goes on as a follower. An attempt that times out is repeated. */
    TRANSFER {
        @Override
        void inject(ProcessCluster cluster, BenchNode leader) throws IOException, InterruptedException {
            long term = leader.term();
            ProcessCluster.await("a transfer of the leadership", () -> {
                leader.transferLeadership();
                return leader.term() != term;
            });
        }

        @Override
        void heal(ProcessCluster cluster, BenchNode node) {}
    };

    /** As on the command line. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @throws IllegalArgumentException when there is none of that name; the message says which there are */
    static Fault of(String word) {
        return Choice.of("kind", word, List.of(values()), Fault::word);
    }

    /** Where nodes stand to which this can be done. */
    Ground ground(Path directory) throws IOException {
        return Ground.plain(directory);
    }

    void inject(ProcessCluster cluster, BenchNode leader) throws IOException, InterruptedException {
        cluster.ground().impair(leader.node());
    }

    void heal(ProcessCluster cluster, BenchNode node) throws IOException, InterruptedException {
        cluster.ground().restore(node.node());
    }
}
