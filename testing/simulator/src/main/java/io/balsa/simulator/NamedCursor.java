package io.balsa.simulator;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.Identity;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.statemachine.Cursors;
import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.simulator.machine.Incarnation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One reader of the feed keeps a cursor, and another, with another name in its certificate, tries to take or delete it.
 *
 * @hidden Internal, not part of the API.
 */
public final class NamedCursor {
    private static final String CURSOR = "owned";
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Simulation simulation;
    private final List<SimFeed> attempts = new ArrayList<>();
    private @Nullable SimClient owner;
    private @Nullable SimClient stranger;
    private @Nullable SimFeed reading;
    private long openedBy = Long.MAX_VALUE;
    private long committed;
    private boolean isOver;

    /**
     * What the other reader tries.
     *
     * @hidden Internal, not part of the API.
     */
    public enum Touch {
        OPEN,
        DELETE
    }

    public NamedCursor(Simulation simulation) {
        this.simulation = simulation;
    }

    /** The first call only starts the owner. @return false unless TLS is required, and while the owner has no cursor */
    public boolean touch(Touch how) {
        if (owner == null && !isOver && simulation.certificates.isRequired()) {
            owner = simulation.remoteClient(new Identity(Certificates.CURSOR_OWNER, Identity.Role.WRITE));
            stranger = simulation.remoteClient(new Identity(Certificates.CURSOR_STRANGER, Identity.Role.WRITE));
            tick();
            return true;
        }
        if (stranger == null || isOver || openedBy == Long.MAX_VALUE) {
            return false;
        }
        if (how == Touch.OPEN && SimFeed.open(stranger, calls -> calls.tail(CURSOR)) instanceof SimFeed feed) {
            attempts.add(feed);
        } else if (stranger.caller().wakeForCalls() instanceof PendingCalls calls) {
            var unused = calls.forms().feeds().delete(CURSOR, TIMEOUT);
        }
        return true;
    }

    /** Both readers stop. The cursor stays. */
    public void end() {
        isOver = true;
        attempts.forEach(feed -> feed.feed().close());
        attempts.clear();
        if (reading != null) {
            reading.feed().close();
            reading = null;
        }
    }

    /** The owner's cursor was opened by this index at the latest; {@link Long#MAX_VALUE} before that, and after a recovery. */
    public long openedBy() {
        return simulation.wires().histories.hasForked() ? Long.MAX_VALUE : openedBy;
    }

    /** The reader that has the cursor in the state of that node; 0 if there is no such cursor. */
    public static long readerOn(Node node) {
        return node.host().process() instanceof Incarnation process
                        && process.loop().service().feed().cursors() instanceof Cursors cursors
                        && cursors.find(CURSOR) instanceof Cursors.Cursor cursor
                ? cursor.owner()
                : 0;
    }

    private void tick() {
        attempts.removeIf(feed -> !read(feed));
        completeCalls(owner);
        completeCalls(stranger);
        if (reading != null) {
            follow(reading);
        } else if (owner != null && !isOver && openedBy == Long.MAX_VALUE && hasRights()) {
            reading = SimFeed.open(owner, calls -> calls.tail(CURSOR));
        }
        simulation.in(TICK, this::tick);
    }

    /** Also after the end: a call holds its place until then, and the checks of liveness use every remote client. */
    private static void completeCalls(@Nullable SimClient client) {
        if (client != null && client.caller().wakeForCalls() instanceof PendingCalls calls) {
            calls.completions().drain();
        }
    }

    private boolean hasRights() {
        return simulation.nodes().stream().anyMatch(node -> node.clusterVersion() >= RuleVersions.CURSOR_RIGHTS);
    }

    private void follow(SimFeed feed) {
        if (!read(feed)) {
            reading = null;
            return;
        }
        long position = feed.feed().position();
        if (position == CommandFeed.END || position == committed) {
            return;
        }
        if (openedBy == Long.MAX_VALUE) {
            // Faults may last longer than the default.
            feed.feed().leaderTimeout(Duration.ofDays(1));
            openedBy =
                    simulation.nodes().stream().mapToLong(Node::lastIndex).max().orElseThrow();
        }
        committed = position;
        var unused = feed.feed().commit(position);
    }

    /** @return false if the feed has failed, and is closed */
    private static boolean read(SimFeed feed) {
        try {
            feed.completeCalls();
            feed.poll(_ -> {});
        } catch (GapException gap) {
            feed.feed().seek(gap.firstIndex());
        } catch (FeedException refused) {
            feed.feed().close();
            return false;
        }
        return true;
    }
}
