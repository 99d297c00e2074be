package io.balsa.metrics;

import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;
import org.jspecify.annotations.Nullable;

/**
 * What happens seldom or slowly on a node, for a recording of the JVM (JDK Flight Recorder). Before the first recording no event is made:
 * that would load the recorder, which a node that starts would pay for. Any thread.
 *
 * @hidden Internal, not part of the API.
 */
public final class FlightEvents {
    /** A sync that takes longer is worth an event: a healthy disk needs a tenth of it. */
    private static final long SLOW_SYNC_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final boolean HAS_RECORDER =
            ModuleLayer.boot().findModule("jdk.jfr").isPresent();

    private final int node;

    /** @param node id of the node */
    public FlightEvents(int node) {
        this.node = node;
    }

    @Name("io.balsa.Role")
    @Label("Raft Role")
    @Category("Balsa")
    @StackTrace(false)
    private static final class Role extends Event {
        private int node;
        private String role = "";
        private long term;
    }

    @Name("io.balsa.Leader")
    @Label("Raft Leader")
    @Category("Balsa")
    @StackTrace(false)
    private static final class Leader extends Event {
        private int node;
        private int leader;
        private long term;
    }

    @Name("io.balsa.Members")
    @Label("Raft Members")
    @Category("Balsa")
    @StackTrace(false)
    private static final class Members extends Event {
        private int node;
        private String members = "";
    }

    @Name("io.balsa.SlowSync")
    @Label("Slow Journal Sync")
    @Category("Balsa")
    @StackTrace(false)
    private static final class SlowSync extends Event {
        private int node;

        @Timespan
        private long took;
    }

    @Name("io.balsa.SlowCommit")
    @Label("Slow Commit")
    @Category("Balsa")
    @StackTrace(false)
    private static final class SlowCommit extends Event {
        private int node;
        private String kind = "";

        @Timespan
        private long took;

        private String message = "";
    }

    @Name("io.balsa.SnapshotInstalled")
    @Label("Snapshot Installed")
    @Category("Balsa")
    @StackTrace(false)
    private static final class Installed extends Event {
        private int node;
        private long index;
    }

    @Name("io.balsa.SnapshotTaken")
    @Label("Snapshot Taken")
    @Category("Balsa")
    @StackTrace(false)
    private static final class Taken extends Event {
        private long index;

        @DataAmount
        private long size;
    }

    /**
     * The writing of one snapshot, from its beginning to {@link #written}.
     *
     * @hidden Internal, not part of the API.
     */
    public static final class Taking {
        private final long index;
        private final @Nullable Taken begun;

        /** Begins now. */
        public Taking(long index) {
            this.index = index;
            begun = isRecorded() ? new Taken() : null;
            if (begun != null) {
                begun.begin();
            }
        }

        /** The snapshot is durable. When the recording is younger, the event has no duration. */
        public void written(long bytes) {
            if (begun != null || isRecorded()) {
                Taken event = begun != null ? begun : new Taken();
                event.index = index;
                event.size = bytes;
                event.commit();
            }
        }
    }

    /** Whether a recording may be running. */
    public static boolean isRecorded() {
        return HAS_RECORDER && FlightRecorder.isInitialized();
    }

    /** The node's part changed. A candidate stands for an election. */
    public void role(RoleName role, long term) {
        if (!isRecorded()) {
            return;
        }
        Role event = new Role();
        event.node = node;
        event.role = role.name();
        event.term = term;
        event.commit();
    }

    /** The node follows another leader, or none: 0. */
    public void leader(int leaderId, long term) {
        if (!isRecorded()) {
            return;
        }
        Leader event = new Leader();
        event.node = node;
        event.leader = leaderId;
        event.term = term;
        event.commit();
    }

    /** A configuration took effect. */
    public void members(Membership membership) {
        if (!isRecorded()) {
            return;
        }
        Members event = new Members();
        event.node = node;
        event.members = membership.toString();
        event.commit();
    }

    /** A sync took so long; only slow ones are written. */
    public void sync(long tookNs) {
        if (tookNs >= SLOW_SYNC_NS && isRecorded()) {
            SlowSync event = new SlowSync();
            event.node = node;
            event.took = tookNs;
            event.commit();
        }
    }

    /** A long wait has just ended; the message says what overlapped it. */
    public void slowCommit(String kind, long tookNs, String message) {
        if (!isRecorded()) {
            return;
        }
        SlowCommit event = new SlowCommit();
        event.node = node;
        event.kind = kind;
        event.took = tookNs;
        event.message = message;
        event.commit();
    }

    /** The state of another member took the place of this node's. */
    public void installed(long index) {
        if (!isRecorded()) {
            return;
        }
        Installed event = new Installed();
        event.node = node;
        event.index = index;
        event.commit();
    }
}
