package io.balsa.cli.command;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.console.StillBusy;
import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** Runs a command about the feed of a cluster of nodes, or of one group of hosts. */
final class FeedCall {
    @Mixin
    private ConnectionOptions options = new ConnectionOptions();

    @Mixin
    private GroupOption group = new GroupOption();

    @FunctionalInterface
    interface Use {
        void of(RaftClient client) throws IOException, Failure;
    }

    Duration timeout() {
        return options.timeout();
    }

    boolean hasFile() {
        return options.hasFile();
    }

    boolean hasAddress() {
        return options.hasAddress();
    }

    @Nullable
    String groupName() {
        return group.name;
    }

    BalsaConfig config() throws Failure {
        return options.config();
    }

    void run(Use use) throws IOException, Failure {
        try (ClusterConnection connection = options.connect()) {
            use.of(group.name == null ? nodes(connection) : connection.group(group.name));
        } catch (FeedException e) {
            throw new Failure(String.valueOf(e.getMessage()));
        } catch (CompletionException e) {
            throw new Failure(String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage()));
        }
    }

    /** A feed waits for a cluster without end, and would never show that the file names none. */
    private static RaftClient nodes(ClusterConnection connection) throws Failure {
        try (StillBusy busy = connection.busy("asking the cluster")) {
            ClusterOutcome answer = connection.members();
            if (connection.areHosts()) {
                throw new UserError("this is a cluster of hosts; name a group with --group");
            }
            if (!answer.isDone()) {
                throw new Failure(RefusalText.of(
                        answer instanceof ClusterOutcome.Refused refused ? refused.why() : ClusterRefusal.NOT_ASKED));
            }
            return connection.cluster();
        }
    }
}
