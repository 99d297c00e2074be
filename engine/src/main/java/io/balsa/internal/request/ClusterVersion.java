package io.balsa.internal.request;

import io.balsa.codec.EntryType;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Features;
import io.balsa.spi.CarrierSafeLogger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The wire version that every member supports, which decides what a leader may write to the log (Rule 80). The log begins with it, and a
 * leader raises it by an entry. Loop thread.
 */
public final class ClusterVersion {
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
    private long raisedTerm;

    public ClusterVersion(LoopContext context, Service service, MemberVersions members) {
        this.members = members;
        this.context = context;
        this.raft = context.raft();
        this.service = service;
    }

    /**
     * Only version 15 has steps of the clocks in its log, and no expiry by the leader. A leader that is replaying may not know its sessions,
     * and one that has applied nothing does not know the version of its log.
     */
    public boolean sessionsFollowTime() {
        return inForce() == Features.LEADER_EXPIRY - 1
                && !service.hasLeaderExpiry()
                && (service.sessions() > 0 || (service.reachedIndex() > 0 && service.reachedTerm() != raft.term()));
    }

    /** A group on a host has the version of the catalogue, unless it is held. Before the first turn. */
    public void follow(IntSupplier versionOfCatalogue) {
        catalogue = versionOfCatalogue;
    }

    /** The version is not raised while the condition holds. Before the first turn. */
    public void holdWhile(BooleanSupplier condition) {
        isHeldElsewhere = condition;
    }

    /** For tests and the simulator: a log that this node begins looks as if the release of that version had begun it. */
    public void imitate(int version) {
        imitated = version;
    }

    /** This node begins the log, with the returned version. A new cluster does not wait for a member that has never run. */
    public int found() {
        if (imitated != 0) {
            return imitated;
        }
        founded = Math.min(members.lowest(raft, OWN), catalogue == null ? OWN : catalogue.getAsInt());
        foundedTerm = raft.term();
        return founded;
    }

    /** Whether the log may have the entries of a {@linkplain Features feature}. */
    boolean has(int feature) {
        return inForce() >= feature;
    }

    /** Allocates nothing. */
    public int inForce() {
        int stored = Math.max(service.clusterVersion(), foundedTerm == raft.term() ? founded : 0);
        return stored >= Features.CLUSTER_VERSION ? stored : Math.max(stored, unstored());
    }

    /** Earlier releases cannot store a version, so theirs follows from the entries that they have written, or from hearing every member. */
    private int unstored() {
        int proven = Math.max(service.provenVersion(), raft.members().needLaterRelease() ? Features.GENERATIONS : 0);
        int assumed = catalogue == null ? service.assumedVersion() : catalogue.getAsInt();
        int heard = Math.max(Math.min(assumed, members.lowest(raft, OWN)), lowestOfAll());
        return Math.max(proven, Math.min(heard, Features.CLUSTER_VERSION - 1));
    }

    /** 0 unless every member was heard. The configuration has to be committed, or a truncation could bring back one that was not. */
    private int lowestOfAll() {
        return raft.members().configurationIndex() <= raft.commitIndex() ? members.lowest(raft, 0) : 0;
    }

    /** Whether this is a group whose host has restarted, and does not know the catalogue's version yet. */
    boolean awaitsCatalogue() {
        return catalogue != null && catalogue.getAsInt() == 0;
    }

    /** Whether a member was heard that lacks a feature. One that is merely away does not count. */
    boolean isAnyMemberBefore(int feature) {
        return members.lowest(raft, OWN) < feature;
    }

    /** Whether a feature seems to be missing only because this leader has not applied the earlier terms. */
    boolean isReplaying(int feature) {
        return !has(feature) && service.reachedTerm() != raft.term() && !isAnyMemberBefore(feature);
    }

    /** Once a turn. @param isHeld whether the end of the log has the operator's hold */
    void poll(boolean isHeld) {
        int version = inForce();
        raft.members().requireVersion(version);
        raft.members().logBatchAgreement(version >= Features.BATCH_AGREEMENT);
        // A member of an earlier release can have opened sessions before it was refused.
        boolean lacksExpiry = service.sessions() > 0 && !service.hasLeaderExpiry();
        if (service.clusterVersion() == OWN && !lacksExpiry) {
            return;
        }
        int next = Math.max(service.clusterVersion(), supported());
        boolean isDue = next > service.clusterVersion() ? !isHeld : lacksExpiry;
        if (isDue
                && next >= Features.CLUSTER_VERSION
                && raft.takesCommands()
                && service.reachedTerm() == raft.term()
                && raisedTerm != raft.term()
                && !isHeldElsewhere.getAsBoolean()) {
            raft.origin(0, next, context.clock().stampMs());
            if (raft.append(EntryType.CLUSTER_VERSION, BufferPool.emptyBuffer(), 0, 0) > 0) {
                raisedTerm = raft.term();
                raft.members().requireVersion(next);
            }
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
