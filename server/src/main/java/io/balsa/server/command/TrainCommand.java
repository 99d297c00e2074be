package io.balsa.server.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

/** {@code balsa train}: what the launcher runs once, so that later starts need not load, link and profile from nothing. */
@Command(
        name = "train",
        description = {
            "Runs two nodes under load and writes a cache for -XX:AOTCache.",
            "./balsa does this by itself. In the tarball, run bin/balsa train lib/balsa.aot."
        },
        hidden = true,
        mixinStandardHelpOptions = true)
final class TrainCommand implements Callable<Integer> {
    private static final Duration LOAD = Duration.ofSeconds(2);

    @Parameters(paramLabel = "FILE", description = "The cache.")
    private Path file = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException {
        Training.run(List.of("-XX:AOTCacheOutput=" + file.toAbsolutePath()), LOAD);
        if (!Files.exists(file)) {
            throw new IOException(
                    "the JVM wrote no cache to " + file + "; check that its directory exists and has free space");
        }
        return ExitCode.OK;
    }
}
