package io.balsa.internal.request;

import io.balsa.codec.EntryType;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.statemachine.Service;
import io.balsa.spi.CarrierSafeLogger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The wire version that every member supports, which decides what a leader may write to the log (Rule 80). The log begins with it, and a
 * leader raises it by an entry.
 *
 * <p>Stored data can have any earlier version. A leader migrates it to {@link #MIGRATED} before it takes a write, so no leader writes the forms
 * of those versions. Loop thread.
 */
public final class ClusterVersion {
    /** The version of 0.10.0. No process of an earlier version takes part, so raising a log to it needs no member's consent. */
    public static final int MIGRATED = 19;

    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");
    private static final int OWN = MessageHeaderEncoder.SCHEMA_VERSION;

    public final MemberVersions members;

    private final LoopContext context;
    private final Raft raft;
    private final Service service;

    /** For a group on a host: the version of the catalogue, whose members are all hosts. */
    private @Nullable IntSupplier catalogue;

    private BooleanSupplier isHeldElsewhere = () -> false;

    /** What this node began the log with, which it may rely on in that term before the entry is applied. */
    private int founded;

    private long foundedTerm;
    private int imitated;

    /** The lowest version of the members while all of them run, else 0, and since when. */
    private int running;

    private long runningSinceNs;

    /** Of the entry that this leader has appended last. The next one waits until it is applied. */
    private long raisedIndex;

    public ClusterVersion(LoopContext context, Service service, MemberVersions members) {
        this.members = members;
        this.context = context;
        this.raft = context.raft();
        this.service = service;
    }

    /** A group on a host has the version of the catalogue, unless it is held. Before the first turn. */
    public void follow(IntSupplier versionOfCatalogue) {
        catalogue = versionOfCatalogue;
    }

    /** The version is not raised while the condition holds. Before the first turn. */
    public void holdWhile(BooleanSupplier condition) {
        isHeldElsewhere = condition;
    }

    /** For tests and the simulator: a log that this node begins looks as if the release of that version had begun it, and it migrates none. */
    public void imitate(int version) {
        imitated = version;
    }

    /** This node begins the log, with the returned version. A new cluster does not wait for a member that has never run. */
    public int found() {
        if (imitated != 0) {
            return imitated;
        }
        int common = Math.min(members.lowest(raft, OWN), catalogue == null ? OWN : catalogue.getAsInt());
        founded = Math.max(common, MIGRATED);
        foundedTerm = raft.term();
        return founded;
    }

    /** Whether a leader may take writes. It is false also while the entries that hold the version are not applied yet. */
    public boolean isMigrated() {
        return service.clusterVersion() >= MIGRATED || foundedTerm == raft.term() || imitated != 0;
    }

    /** Whether this leader has to append the entry that migrates its log. */
    boolean isMigrationDue() {
        // A leader of 0.5.0 or earlier can have opened sessions in a log that a later release had founded.
        boolean lacksExpiry = service.sessions() > 0 && !service.hasLeaderExpiry() && imitated == 0;
        return (!isMigrated() || lacksExpiry) && mayAppend();
    }

    private boolean mayAppend() {
        return raft.isActiveLeader() && service.reachedTerm() == raft.term() && raisedIndex <= service.reachedIndex();
    }

    /** 0 until this node has applied an entry or a snapshot that stores a version. */
    public int inForce() {
        return Math.max(service.clusterVersion(), foundedTerm == raft.term() ? founded : 0);
    }

    /** 0 unless every member was heard. The configuration has to be committed, or a truncation could bring back one that was not. */
    private int lowestOfAll() {
        return raft.members().configurationIndex() <= raft.commitIndex() ? members.lowest(raft, 0) : 0;
    }

    /** Once a turn. @param isHeld whether the end of the log has the operator's hold */
    void poll(boolean isHeld) {
        raft.members().requireVersion(inForce());
        raisedIndex = service.reachedTerm() == raft.term() ? raisedIndex : 0;
        if (isMigrationDue()) {
            raisedIndex = raft.appendMigration(Math.max(service.clusterVersion(), MIGRATED));
        } else if (service.clusterVersion() < OWN) {
            int next = supported();
            if (next > service.clusterVersion() && !isHeld && !isHeldElsewhere.getAsBoolean()) {
                raise(next);
            }
        }
    }

    private void raise(int next) {
        if (next >= MIGRATED && mayAppend()) {
            raft.origin(0, next, context.clock().stampMs());
            raisedIndex = raft.append(EntryType.CLUSTER_VERSION, BufferPool.emptyBuffer(), 0, 0);
            raft.members().requireVersion(raisedIndex > 0 ? next : 0);
        }
    }

    /** Raising the version ends the rollback, so all members must have run it for longer than a restart takes. */
    private int supported() {
        if (catalogue != null) {
            return Math.min(catalogue.getAsInt(), members.lowest(raft, OWN));
        }
        int lowest = members.isAnySilent(raft) ? 0 : lowestOfAll();
        if (lowest != running) {
            running = lowest;
            runningSinceNs = context.clock().nowNs();
        }
        return context.clock().hasPassed(context.raftConfig().changes().upgradeWaitNs(), runningSinceNs) ? running : 0;
    }

    /** Whether a frame of that member is admitted. The change that adds a new one needs its replies, to refuse it with the cause. */
    public boolean admits(int member, int version) {
        if (version >= service.clusterVersion()) {
            return true;
        }
        if (members.isFirstRefusal(member)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "node " + raft.envelope().nodeId() + " of group "
                            + raft.envelope().groupId() + " refuses node "
                            + member + ": it has wire version " + version + ", and the cluster's version is "
                            + service.clusterVersion() + ". Upgrade Balsa on that node (see docs/upgrading.md)");
        }
        return !raft.members().isConfigured(member);
    }
}
