package io.balsa.cli.command;

import io.balsa.config.BalsaConfig;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** What the bundled key-value server adds to the operator's commands, when it is on the class path. */
public interface BundledServer {
    static Optional<BundledServer> find() {
        return ServiceLoader.load(BundledServer.class, BundledServer.class.getClassLoader())
                .findFirst();
    }

    /** Its picocli commands. */
    List<Class<?>> commands();

    /** Runs a host until it stops, and returns the exit code. */
    int runHost(Path file, PrintWriter err);

    /** Throws an {@link IllegalArgumentException} if its own settings do not fit those of the engine. */
    void check(BalsaConfig config);
}
