package io.balsa.benchmarks.rows;

import io.balsa.RaftClient;
import io.balsa.benchmarks.peer.balsa.OutputsPeer.Output;
import java.time.Duration;
import java.util.List;

/** Messages to their caller, and broadcasts to few and to many sessions, beside plain commands. Only the caller listens. */
final class Messages {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private Messages() {}

    static void measure(OutputRun run, int most) throws Exception {
        OutputLoad.findPlain(run);
        for (int count : List.of(1, 10, 100)) {
            try (OutputLoad load = new OutputLoad(run, Output.MESSAGE, count)) {
                load.findPeak(count + " to the caller");
                if (count == 1) {
                    load.findDelay();
                }
            }
        }
        int open = 1;
        for (int sessions : List.of(Math.max(1, most / 100), most)) {
            for (; open < sessions; open++) {
                leaveSession(run);
            }
            try (OutputLoad load = new OutputLoad(run, Output.BROADCAST, 1)) {
                load.findPeak("to " + sessions + " sessions");
            }
        }
    }

    /** It outlasts its client. */
    private static void leaveSession(OutputRun run) {
        try (RaftClient client = run.client()) {
            client.session(PATIENCE).join();
            client.closeKeepingSession();
        }
    }
}
