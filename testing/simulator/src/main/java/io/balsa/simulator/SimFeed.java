package io.balsa.simulator;

import io.balsa.api.CommandFeed;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.simulator.machine.Sources;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A feed that is read in the process of a node or of a remote client. It is lost with that process.
 *
 * @hidden Internal, not part of the API.
 */
public final class SimFeed {
    private final Caller caller;
    private final PendingCalls process;
    private final CommandFeed feed;

    private SimFeed(Caller caller, PendingCalls process, CommandFeed feed) {
        this.caller = caller;
        this.process = process;
        this.feed = feed;
    }

    /** @return null while the node is down */
    public static @Nullable SimFeed open(Node node, Function<FeedCalls, CommandFeed> opener) {
        return open(node.caller(), opener);
    }

    /** @return null while the client's process is down */
    public static @Nullable SimFeed open(SimClient client, Function<FeedCalls, CommandFeed> opener) {
        return open(client.caller(), opener);
    }

    private static @Nullable SimFeed open(Caller caller, Function<FeedCalls, CommandFeed> opener) {
        PendingCalls process = caller.wakeForCalls();
        return process == null
                ? null
                : new SimFeed(caller, process, opener.apply(process.forms().feeds()));
    }

    /** The histories that can have answered a call of that time. */
    public Sources sourcesSince(long timeNs) {
        return caller.sourcesSince(timeNs);
    }

    /** For everything but polling. */
    public CommandFeed feed() {
        return feed;
    }

    /** Completes the futures of its process, which has no thread for that here. @return false if the process is gone */
    public boolean completeCalls() {
        process.completions().drain();
        return process.equals(caller.wakeForCalls());
    }

    /** Never waits. */
    public int poll(CommandFeed.Handler handler) {
        return feed.poll(handler, Duration.ZERO);
    }

    /** Never waits. */
    public int poll(FeedSelection.Poll poll, CommandFeed.Handler commands, Consumer<SimEvent> events) {
        return switch (poll) {
            case COMMANDS -> poll(commands);
            case WITH_EVENTS -> feed.pollWithEvents(SimEvent.handler(commands, events), Duration.ZERO);
            case TOPICS -> feed.pollTopics(event -> events.accept(SimEvent.published(event)), Duration.ZERO);
        };
    }
}
