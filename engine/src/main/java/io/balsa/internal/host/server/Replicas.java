package io.balsa.internal.host.server;

import io.balsa.api.RemovedException;
import io.balsa.internal.host.RunQueue;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.catalogue.Place;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.host.server.RemovalProofs.Answer;
import io.balsa.internal.platform.FailureLog;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Journal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.agrona.LangUtil;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** The replicas of a host. Opens those in the journal, creates them as the catalogue says, and erases those that have left. Shard thread. */
final class Replicas implements Catalogue.Listener {
    private static final System.Logger LOG = new CarrierSafeLogger(Shard.LOGGER);

    final Replica catalogueReplica;

    private final Int2ObjectHashMap<Replica> replicas = new Int2ObjectHashMap<>();
    private final Map<String, Integer> idsByName = new HashMap<>();
    /** The groups for which a {@link #review} or the deletion of snapshots is under way. Each has one at a time. */
    private final Set<Integer> busy = new HashSet<>();
    /** Those of them that need another review afterwards. */
    private final Set<Integer> outdated = new HashSet<>();
    /** The groups whose replica was stopped in order to erase it. */
    private final Set<Integer> dismissed = new HashSet<>();
    /** The groups whose return waits for {@link #retryAtNs}, because the old snapshots could not be deleted. */
    private final Set<Integer> delayed = new TreeSet<>();

    private final FailureLog log = new FailureLog(Shard.LOGGER);
    private final Shard shard;
    private final SharedJournal journal;
    private final Catalogue catalogue;
    private final HostLinks hosts;
    private final RunQueue<Replica> queue;
    private HostSummary.Totals erased = HostSummary.Totals.NONE;
    private long failures;
    private long retryAtNs;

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
        } else if (replica.equals(find(groupId))) {
            shard.placement.forget(groupId);
            if (catalogue.isDeleted(groupId)) {
                remove(replica);
                delete(groupId);
            } else if (isLeaving(replica)) {
                hosts.giveUp(groupId);
                review(groupId);
            } else if (hosts.giveUp(groupId) && failure != null) {
                shard.failedJoins.onFailed(replica, failure);
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the replica of group " + replica.spec.name()
                                + " has stopped, and stays so until this host restarts: " + failure,
                        failure);
            }
        }
    }

    /** Whether a replica that has ended only waits for its {@link #review}. */
    boolean isLeaving(Replica replica) {
        return wasSentAway(replica) || catalogue.moves().hasLeft(replica.spec.id(), hosts.self());
    }

    private boolean wasSentAway(Replica replica) {
        return replica.failure() instanceof RemovedException || dismissed.contains(replica.spec.id());
    }

    /** Once a round. */
    void poll(long nowNs) {
        if (!delayed.isEmpty() && nowNs - retryAtNs >= 0) {
            delayed.forEach(this::review);
            delayed.clear();
        }
    }

    /**
     * Asks the catalogue whether a replica leaves or returns. An answer reflects any recovery, before which a replica that was moved or removed
     * may have the last copy of some entries. A host that a recovery has left out gets none.
     */
    private void review(int groupId) {
        if (!busy.add(groupId)) {
            outdated.add(groupId);
            return;
        }
        Replica asked = find(groupId);
        boolean hadEnded = asked != null && asked.hasEnded() && !asked.isBlocked;
        shard.localCatalogue.askPlace(groupId, hosts.self(), place -> {
            Replica replica = find(groupId);
            if (replica == null && place == Place.HERE && journal.isVacant(groupId)) {
                deleteSnapshots(groupId, () -> occupy(groupId), () -> delay(groupId));
            } else if (replica != null && shouldLeave(replica, place)) {
                leave(replica, hadEnded);
            } else {
                shard.removalProofs.forget(groupId);
                if (replica != null && hadEnded && place != Place.NO_SUCH_GROUP) {
                    restartIfSentAway(replica);
                }
                onReviewed(groupId);
            }
        });
    }

    private static boolean shouldLeave(Replica replica, Place place) {
        return place == Place.LEFT || (place == Place.ELSEWHERE && replica.failure() instanceof RemovedException);
    }

    /**
     * Rule 68: the catalogue may be wrong, so the group decides. A running replica may still be added again, so one proof stops it, and only
     * a second one from after its end lets it be erased. Ends the group's review.
     */
    private void leave(Replica replica, boolean hadEnded) {
        int groupId = replica.spec.id();
        Answer answer = shard.removalProofs.ask(groupId, hadEnded, () -> review(groupId));
        if (answer == Answer.EXCLUDED && hadEnded) {
            remove(replica);
            journal.vacate(groupId, GroupSpec.LASTING_NOTES);
            deleteSnapshots(groupId, () -> {}, () -> {});
            return;
        }
        if (answer == Answer.EXCLUDED) {
            dismissed.add(groupId);
            replica.stop();
            // Leads to onEnded, also if the replica has stopped before.
            queue.add(replica);
        } else if (answer == Answer.MEMBER && hadEnded) {
            restartIfSentAway(replica);
        }
        onReviewed(groupId);
    }

    private void restartIfSentAway(Replica replica) {
        if (wasSentAway(replica)) {
            remove(replica);
            add(replica.spec, journal.reopen(replica.spec.id()));
            // The new one may have to leave too.
            outdated.add(replica.spec.id());
        }
    }

    private void onReviewed(int groupId) {
        busy.remove(groupId);
        if (outdated.remove(groupId)) {
            review(groupId);
        }
    }

    private void delay(int groupId) {
        delayed.add(groupId);
        retryAtNs = hosts.nowNs() + shard.groupConfig.electionTimeoutNs();
    }

    /** Starts a replica where an earlier one has left. It only joins, even on a founder. */
    private void occupy(int groupId) {
        Catalogue.Entry group = catalogue.find(groupId);
        if (group == null || !journal.isVacant(groupId)) {
            return;
        }
        GroupSpec created = group.spec();
        List<Integer> others = Stream.of(group.hosts(), catalogue.moves().sourcesOf(groupId), created.founders())
                .flatMap(List::stream)
                .filter(host -> host != hosts.self())
                .distinct()
                .limit(created.founders().size())
                .toList();
        if (!others.isEmpty()) {
            GroupSpec spec = new GroupSpec(groupId, created.name(), created.type(), others);
            Journal view = journal.reopen(groupId);
            spec.keepIn(view);
            add(spec, view);
        }
    }

    private void remove(Replica replica) {
        int groupId = replica.spec.id();
        replicas.remove(groupId);
        dismissed.remove(groupId);
        shard.removalProofs.forget(groupId);
        idsByName.remove(replica.spec.name(), groupId);
        hosts.forget(groupId);
        erased = erased.plus(replica);
    }

    private void delete(int groupId) {
        journal.delete(groupId);
        deleteSnapshots(groupId, () -> {}, () -> {});
    }

    /** Ends the group's review. */
    private void deleteSnapshots(int groupId, Runnable onDeleted, Runnable onFailed) {
        shard.tasks.submit(
                () -> {
                    journal.deleteSnapshots(groupId);
                    return groupId;
                },
                deleted -> {
                    onDeleted.run();
                    onReviewed(groupId);
                },
                e -> {
                    log.failed("the old snapshots of group " + groupId + " could not be deleted yet", ++failures, e);
                    onFailed.run();
                    onReviewed(groupId);
                });
    }

    @Override
    public void onPlaced(Catalogue.Entry group) {
        int groupId = group.spec().id();
        Replica replica = find(groupId);
        if (replica != null
                && (catalogue.moves().hasLeft(groupId, hosts.self()) || shard.removalProofs.isAsking(groupId))) {
            review(groupId);
        }
        if (replica != null && replica.leads()) {
            queue.addPaced(replica);
        } else if (replica == null && journal.isVacant(groupId)) {
            if (group.hosts().contains(hosts.self())) {
                review(groupId);
            }
        } else if (replica == null && !journal.isDeleted(groupId)) {
            create(group);
        }
    }

    private void create(Catalogue.Entry group) {
        GroupSpec spec = shard.readmission.specOfEmptyReplica(group);
        if (spec != null) {
            Journal view = journal.open(spec.id());
            spec.keepIn(view);
            add(spec, view);
        }
    }

    @Override
    public void onDeleted(int groupId) {
        shard.failedJoins.onDeleted(groupId);
        Replica replica = find(groupId);
        if (replica != null) {
            idsByName.remove(replica.spec.name(), groupId);
            replica.abort();
        } else if (journal.isVacant(groupId)) {
            delete(groupId);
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
        Arrays.stream(journal.vacantGroups()).filter(catalogue::isDeleted).forEach(this::onDeleted);
        catalogue.groups().forEach(this::onPlaced);
    }

    @Override
    public void onHostChanged(int host) {
        shard.wakeups.onHostChanged(host);
    }
}
