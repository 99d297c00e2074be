package io.balsa.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs a {@link Rollout} of nodes and of hosts, with and without TLS. The arguments are the old checkout and an empty directory to work in. */
final class Upgrade {
    private static final int CLUSTERS_AT_ONCE = 2;
    private static final int REPORTED_LINES = 8;

    private Upgrade() {}

    public static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        Path work = Path.of(args[1]);
        Build old = Build.old(Path.of(args[0]).toAbsolutePath(), work.resolve("programs"));
        Build current = Build.current(work.resolve("programs"));
        System.setErr(new PrintStream(work.resolve("log").toFile(), UTF_8));

        ExecutorService threads = Executors.newFixedThreadPool(
                CLUSTERS_AT_ONCE, Thread.ofPlatform().daemon().factory());
        Map<String, Future<String>> results = new LinkedHashMap<>();
        for (boolean isSecure : List.of(false, true)) {
            for (boolean isOfHosts : List.of(false, true)) {
                results.put(
                        (isOfHosts ? "hosts" : "nodes") + (isSecure ? " with TLS" : " without TLS"),
                        threads.submit(() -> new Rollout(old, current, isOfHosts, isSecure).run()));
            }
        }
        boolean hasPassed = true;
        for (Map.Entry<String, Future<String>> result : results.entrySet()) {
            String verdict = result.getValue().get();
            hasPassed &= verdict.startsWith("ok");
            "%-20s%s"
                    .formatted(result.getKey(), verdict)
                    .lines()
                    .limit(REPORTED_LINES)
                    .forEach(System.out::println);
        }
        if (!hasPassed) {
            System.out.println("upgrade: FAILED; the logs and the data are in " + work);
        }
        System.exit(hasPassed ? 0 : 1);
    }
}
