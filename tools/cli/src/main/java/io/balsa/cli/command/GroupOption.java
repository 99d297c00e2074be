package io.balsa.cli.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --group}: directs a command at one group of hosts. */
final class GroupOption {
    @Option(names = "--group", paramLabel = "NAME", description = "The group, in a cluster of hosts.")
    @Nullable
    String name;
}
