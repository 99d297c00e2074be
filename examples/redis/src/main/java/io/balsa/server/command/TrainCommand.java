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

/** {@code balsa train}: writes an AOT cache, so that later starts need not load, link and profile from nothing. */
@Command(
        name = "train",
        description = {
            "Runs two nodes under load and writes a cache for -XX:AOTCache.",
            "The launcher uses lib/balsa.aot in the tarball, and tools/distribution/target/balsa.aot in a checkout."
        },
        hidden = true,
        mixinStandardHelpOptions = true)
final class TrainCommand implements Callable<Integer> {
    private static final Duration LOAD = Duration.ofSeconds(2);

    @Parameters(paramLabel = "FILE", description = "The cache.")
    private Path file = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException {
        makeRoom();
        Training.run(List.of("-XX:AOTCacheOutput=" + file.toAbsolutePath()), LOAD);
        if (!Files.exists(file)) {
            throw new IOException("the JVM wrote no cache to " + file + "; check that its directory has free space");
        }
        return ExitCode.OK;
    }

    /** The JVM that writes the cache ends as usual if it cannot, so only a new file shows that it did. */
    private void makeRoom() throws IOException {
        try {
            Files.deleteIfExists(file);
            Files.delete(Files.createFile(file));
        } catch (IOException e) {
            throw new IOException(
                    "cannot replace " + file + "; its directory must exist, and this user must be able to write it", e);
        }
    }
}
