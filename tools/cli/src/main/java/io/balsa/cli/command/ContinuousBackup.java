package io.balsa.cli.command;

import io.balsa.api.CommandFeed.FeedException;
import io.balsa.cli.backup.FollowSettings;
import io.balsa.cli.backup.Follower;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.config.ClusterConfig;
import io.balsa.internal.cli.StopOnSignal;
import io.balsa.journal.backup.BackupWriter;
import io.balsa.journal.errors.FileErrors;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** {@code balsa backup --follow}: connects, opens the directory, and runs a {@link Follower} until the process is told to end. */
final class ContinuousBackup {
    private final ConnectionOptions options;
    private final FollowSettings settings;
    private final PrintWriter err;

    ContinuousBackup(ConnectionOptions options, FollowSettings settings, PrintWriter err) {
        this.options = options;
        this.settings = settings;
        this.err = err;
    }

    void run(Path directory) throws Failure, IOException {
        try (ClusterConnection connection = options.connect()) {
            connection.requireMembers();
            ClusterConfig cluster = options.config().cluster();
            try (BackupWriter writer = open(directory, cluster.name(), connection.areHosts())) {
                connection.print("following the " + (connection.areHosts() ? "hosts" : "nodes") + " of "
                        + cluster.name() + " into " + directory + ", with the cursor "
                        + writer.durable().cursor());
                Follower follower = new Follower(writer, settings, connection::print, this::warn);
                await(follower, start(follower, connection, cluster.groupId()));
            }
        }
    }

    private BackupWriter open(Path directory, String cluster, boolean isOfHosts) {
        try {
            return BackupWriter.open(directory, cluster, isOfHosts, null, settings.segmentLength());
        } catch (IOException e) {
            throw new UserError(FileErrors.describe(e), e);
        }
    }

    /** On a thread of its own, because an interrupt would close its files before the last sync. */
    private static CompletableFuture<Void> start(Follower follower, ClusterConnection connection, int groupId) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Thread.ofPlatform().name("balsa-backup").start(() -> {
            try {
                if (connection.areHosts()) {
                    follower.follow(connection.client());
                } else {
                    follower.follow(connection.cluster(), groupId);
                }
                ended.complete(null);
            } catch (Throwable failure) {
                ended.completeExceptionally(failure);
            }
        });
        return ended;
    }

    private void await(Follower follower, CompletableFuture<Void> ended) throws Failure {
        Runnable stop = () -> {
            follower.stop();
            ended.exceptionally(_ -> null).join();
        };
        StopOnSignal.install(stop, settings.timeout());
        try {
            ended.get();
        } catch (InterruptedException e) {
            stop.run();
        } catch (ExecutionException e) {
            // Reported below.
        }
        switch (ended.isCompletedExceptionally() ? ended.exceptionNow() : null) {
            case null -> {}
            case IOException failure -> throw new Failure(FileErrors.describe(failure));
            case FeedException refused -> throw new Failure(String.valueOf(refused.getMessage()));
            case Throwable other -> throw new IllegalStateException("the backup has failed", other);
        }
    }

    private void warn(String text) {
        err.println("balsa: warning: " + text);
        err.flush();
    }
}
