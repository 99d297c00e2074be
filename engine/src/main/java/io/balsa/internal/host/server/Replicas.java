package io.balsa.internal.host.server;

import io.balsa.api.RemovedException;
import io.balsa.core.Raft;
import io.balsa.internal.host.RunQueue;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Journal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.agrona.LangUtil;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** The replicas of a host. Opens those in the journal, and creates and erases them as the catalogue says. Shard thread. */
final class Replicas implements Catalogue.Listener {
    private static final System.Logger LOG = new CarrierSafeLogger(Shard.LOGGER);

    final Replica catalogueReplica;

    private final Int2ObjectHashMap<Replica> replicas = new Int2ObjectHashMap<>();
    private final Map<String, Integer> idsByName = new HashMap<>();
    /** The groups whose replica is to leave this host, and stays until {@link #isCatalogueCurrent}. */
    private final Set<Integer> deferred = new TreeSet<>();

    private final FailureLog log = new FailureLog(Shard.LOGGER);
    private final Shard shard;
    private final SharedJournal journal;
    private final Catalogue catalogue;
    private final HostLinks hosts;
    private final RunQueue<Replica> queue;
    private HostSummary.Totals erased = HostSummary.Totals.NONE;
    private long failures;

    Replicas(Shard shard) {
        this.shard = shard;
        journal = shard.setup.journal();
        catalogue = shard.catalogue;
        hosts = shard.hosts;
        queue = shard.queue;
        GroupSpec spec = new GroupSpec(Catalogue.GROUP_ID, "catalogue", "catalogue", List.of());
        catalogueReplica = new Replica(
                shard,
                spec,
                journal.open(spec.id()),
                shard.setup.config().cluster().initialMembers(),
                () -> shard.observer.observe(catalogue));
        replicas.put(spec.id(), catalogueReplica);
        queue.add(catalogueReplica);
        for (int groupId : journal.groups()) {
            if (groupId != Catalogue.GROUP_ID) {
                Journal view = journal.open(groupId);
                add(GroupSpec.keptIn(view, groupId), view);
            }
        }
    }

    @Nullable
    Replica find(int groupId) {
        return replicas.get(groupId);
    }

    Collection<Replica> all() {
        return replicas.values();
    }

    /** The id of the newest group of that name; 0 for none. */
    int idOf(String name) {
        return idsByName.getOrDefault(name, 0);
    }

    /** The counters of the replicas that are gone. */
    HostSummary.Totals erased() {
        return erased;
    }

    private void add(GroupSpec spec, Journal view) {
        Replica replica = new Replica(
                shard,
                spec,
                view,
                spec.initialMembers(hosts.self()),
                () -> shard.setup.stateMachines().apply(spec));
        replicas.put(spec.id(), replica);
        idsByName.merge(spec.name(), spec.id(), Math::max);
        queue.addPaced(replica);
    }

    void onEnded(Replica replica) {
        int groupId = replica.spec.id();
        Throwable failure = replica.failure();
        queue.cancelTimer(replica);
        // A repair that gives up stops only its group. If the shared journal has failed, its next flush stops the host.
        if (replica.isCatalogue() || failure instanceof OutOfMemoryError) {
            if (failure != null) {
                LangUtil.rethrowUnchecked(failure);
            }
        } else if (failure instanceof RemovedException
                || catalogue.isDeleted(groupId)
                || catalogue.moves().hasLeft(groupId, hosts.self())) {
            if (!catalogue.isDeleted(groupId) && !isCatalogueCurrent()) {
                deferred.add(groupId);
            } else if (replicas.remove(groupId) != null) {
                erase(replica);
            }
        } else if (hosts.giveUp(groupId) && failure != null) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the replica of group " + replica.spec.name()
                            + " has stopped, and stays so until this host restarts: " + failure,
                    failure);
        }
    }

    /**
     * Whether the catalogue here has applied an entry of its present leader, and so any recovery. Until then a replica that was moved or
     * removed may have the last copy of some entries. A host that a recovery has left out never gets that far.
     */
    private boolean isCatalogueCurrent() {
        NodeLoop loop = catalogueReplica.loop();
        if (loop == null) {
            return false;
        }
        Raft raft = loop.raft();
        long applied = loop.appliedIndex();
        return raft.leaderId() != 0
                && applied >= raft.firstIndex() - 1
                && applied <= raft.lastIndex()
                && raft.termAt(applied) == raft.term();
    }

    /** Once a round. */
    void poll() {
        if (deferred.isEmpty() || !isCatalogueCurrent()) {
            return;
        }
        for (int groupId : deferred) {
            Replica replica = find(groupId);
            if (replica != null && (replica.hasEnded() || catalogue.moves().hasLeft(groupId, hosts.self()))) {
                dismiss(replica);
            }
        }
        deferred.clear();
    }

    /** Leads to {@link #onEnded}, whether the replica has missed its removal or has stopped before. */
    private void dismiss(Replica replica) {
        replica.stop();
        queue.add(replica);
    }

    private void erase(Replica replica) {
        int groupId = replica.spec.id();
        idsByName.remove(replica.spec.name(), groupId);
        hosts.forget(groupId);
        erased = erased.plus(replica);
        journal.delete(groupId);
        shard.tasks.submit(
                () -> {
                    journal.deleteSnapshots(groupId);
                    return groupId;
                },
                deleted -> {},
                e -> log.failed(
                        "the snapshots of group " + replica.spec.name() + " stay until the host restarts",
                        ++failures,
                        e));
    }

    @Override
    public void onPlaced(Catalogue.Entry group) {
        Replica replica = find(group.spec().id());
        if (replica != null && catalogue.moves().hasLeft(group.spec().id(), hosts.self())) {
            if (isCatalogueCurrent()) {
                dismiss(replica);
            } else {
                deferred.add(group.spec().id());
            }
        } else if (replica != null && replica.leads()) {
            queue.addPaced(replica);
        }
        GroupSpec spec = shard.readmission.specOfEmptyReplica(group);
        if (spec != null && find(spec.id()) == null && !journal.isDeleted(spec.id())) {
            Journal view = journal.open(spec.id());
            spec.keepIn(view);
            add(spec, view);
        }
    }

    @Override
    public void onDeleted(int groupId) {
        Replica replica = find(groupId);
        if (replica != null) {
            idsByName.remove(replica.spec.name(), groupId);
            replica.abort();
        }
    }

    @Override
    public void onSnapshotsRequested(long index, long timeoutNs) {
        SnapshotRound.runForClient(shard, index, timeoutNs);
    }

    @Override
    public void onRestored() {
        for (Replica replica : new ArrayList<>(replicas.values())) {
            if (catalogue.isDeleted(replica.spec.id())) {
                onDeleted(replica.spec.id());
            }
        }
        catalogue.groups().forEach(this::onPlaced);
    }

    @Override
    public void onHostChanged(int host) {
        shard.wakeups.onHostChanged(host);
    }
}
