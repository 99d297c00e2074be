package io.balsa.benchmarks.rows;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.benchmarks.peer.balsa.OutputsPeer;
import io.balsa.benchmarks.peer.balsa.OutputsPeer.Output;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** Published events with one remote reader, beside plain commands. */
final class Events {
    private static final Duration POLL = Duration.ofMillis(100);

    private Events() {}

    static void measure(OutputRun run) throws Exception {
        OutputLoad.findPlain(run);
        try (RaftClient reader = run.client()) {
            for (int count : List.of(1, 100)) {
                try (CommandFeed feed = reader.tail(CommandFeed.END).topics(OutputsPeer.TOPIC);
                        OutputLoad load = new OutputLoad(run, Output.EVENT, count)) {
                    measure(feed, load, count);
                }
            }
        }
    }

    private static void measure(CommandFeed feed, OutputLoad load, int count) throws Exception {
        CommandFeed.TopicHandler handler =
                event -> load.onMessage(event.index(), event.buffer(), event.offset(), event.length());
        while (feed.position() == CommandFeed.END) {
            feed.pollTopics(handler, POLL);
        }
        AtomicBoolean isOver = new AtomicBoolean();
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<?> reading = thread.submit(() -> {
                try {
                    while (!isOver.get()) {
                        feed.pollTopics(handler, POLL);
                    }
                } finally {
                    load.onMissed();
                }
            });
            try {
                load.findPeak(count + " for each command");
                if (count == 1) {
                    load.findDelay();
                }
            } finally {
                isOver.set(true);
                // A failure of the reader says more than the outputs that it has missed.
                reading.get();
            }
        }
    }
}
