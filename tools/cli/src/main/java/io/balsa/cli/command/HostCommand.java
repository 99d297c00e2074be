package io.balsa.cli.command;

import io.balsa.api.Member;
import io.balsa.cli.command.ClusterConnection.Failure;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa host}: runs a host of many groups, or changes the hosts of a running cluster. */
@Command(
        name = "host",
        description = {
            "Runs one host of many key-value groups until SIGTERM or SIGINT.",
            "Its commands change running hosts, also embedded ones. All are safe to run again."
        },
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class HostCommand implements Callable<Integer> {
    private static final String HOST = "ID=HOST:PORT";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--config", paramLabel = "FILE", description = "The host's configuration (HOCON).")
    private @Nullable Path file;

    @Override
    public Integer call() {
        if (file == null) {
            throw new UserError("to run a host, name its configuration: balsa host --config FILE");
        }
        return BundledServer.find()
                .orElseThrow(
                        () -> new UserError("running a key-value host needs balsa-redis; use bin/balsa of the tarball"))
                .runHost(file, spec.commandLine().getErr());
    }

    @Command(
            description = "Moves all leaderships off a host, and waits for that. It keeps its replicas.",
            mixinStandardHelpOptions = true)
    void drain(@Mixin ConnectionOptions call, @Parameters(paramLabel = "ID", description = "The host.") int id)
            throws Failure {
        try (ClusterConnection hosts = call.connect()) {
            new HostChanges(hosts).drain(id);
        }
    }

    @Command(description = "Lets a drained host lead again.", mixinStandardHelpOptions = true)
    void undrain(@Mixin ConnectionOptions call, @Parameters(paramLabel = "ID", description = "The host.") int id)
            throws Failure {
        try (ClusterConnection hosts = call.connect()) {
            new HostChanges(hosts).undrain(id);
        }
    }

    @Command(
            description = "Adds a new host, moves all replicas of an old one there, and removes the old one.",
            mixinStandardHelpOptions = true)
    void replace(
            @Mixin ConnectionOptions call,
            @Parameters(index = "0", paramLabel = "ID", description = "The old host, dead or alive.") int id,
            @Parameters(index = "1", paramLabel = HOST, description = "The new host, which must already be running.")
                    String successor)
            throws Failure {
        Member host = MemberCommand.member(successor);
        try (ClusterConnection hosts = call.connect()) {
            new HostChanges(hosts).replace(id, host);
        }
    }

    @Command(
            description = "Adds a host for new groups, or changes the address of an existing one.",
            mixinStandardHelpOptions = true)
    void add(
            @Mixin ConnectionOptions call,
            @Option(names = "--learner", description = "It holds replicas, but does not vote in the catalogue.")
                    boolean isLearner,
            @Parameters(paramLabel = HOST, description = "The host, which must already be running.") String added)
            throws Failure {
        Member host = MemberCommand.member(added);
        try (ClusterConnection hosts = call.connect()) {
            new HostChanges(hosts).add(host, isLearner);
        }
    }

    @Command(
            description = "Moves the replicas of a host to the others, and removes it.",
            mixinStandardHelpOptions = true)
    void remove(@Mixin ConnectionOptions call, @Parameters(paramLabel = "ID", description = "The host.") int id)
            throws Failure {
        try (ClusterConnection hosts = call.connect()) {
            new HostChanges(hosts).remove(id);
        }
    }
}
