package io.balsa.cli.command;

import io.balsa.config.BalsaConfig;
import io.balsa.config.ConfigException;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.JournalDump;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Reads a node's configuration for a command. */
public final class NodeFile {
    private NodeFile() {}

    /** The file may be an embedder's, whose own sections no command of {@code balsa} knows. */
    static BalsaConfig load(Path file) {
        return load(file, warning -> {});
    }

    /** @param warnings receives a sentence for each section that is ignored */
    static BalsaConfig load(Path file, Consumer<String> warnings) {
        return load(BalsaConfig::loadSkippingUnknownSections, file, warnings);
    }

    /** For a command that says whether a node can start with the file. */
    static BalsaConfig check(Path file, Consumer<String> warnings) {
        return load(BalsaConfig::loadForCheck, file, warnings);
    }

    private static BalsaConfig load(
            BiFunction<Path, Consumer<String>, BalsaConfig> loader, Path file, Consumer<String> warnings) {
        try {
            return loader.apply(
                    file, path -> warnings.accept(file + ": " + path + " is not a section of Balsa, and is ignored"));
        } catch (ConfigException e) {
            throw new UserError(e.getMessage(), e);
        }
    }

    /** Hosts and nodes have the same keys, so only the data directory can tell; false if that is not on this machine. */
    static boolean isOfHost(BalsaConfig config) {
        return JournalDump.isOfHost(config.section(JournalConfig.class).directory());
    }
}
