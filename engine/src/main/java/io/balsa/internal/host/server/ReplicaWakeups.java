package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.runtime.LoopView;
import java.util.List;

/** Gives a turn to the replicas that an event of the journal or of another host concerns. Shard thread. */
final class ReplicaWakeups implements SharedJournal.Events, SnapshotScheduler.Groups, HostLinks.Listener {
    private final Shard shard;

    ReplicaWakeups(Shard shard) {
        this.shard = shard;
    }

    @Override
    public void onProgress(int groupId) {
        Replica replica = shard.find(groupId);
        if (replica != null && replica.loop() != null) {
            shard.observer.beforeStep(replica);
            replica.onJournalProgress();
            shard.observer.afterStep(replica);
        }
    }

    @Override
    public void onSnapshotWanted(int groupId) {
        shard.snapshotScheduler.want(groupId);
    }

    /** The catalogue's snapshots keep files of their own, because a backup begins with them. */
    @Override
    public void askForSnapshot(int groupId, boolean mayShare) {
        Replica replica = shard.find(groupId);
        LoopView loop = replica == null ? null : replica.loop();
        if (replica != null && loop != null) {
            loop.compactLog(mayShare && !replica.isCatalogue());
            shard.queue.addPaced(replica);
        }
    }

    @Override
    public void onHostChanged(int host) {
        for (Replica replica : shard.replicas()) {
            GroupSleep sleep = replica.sleep();
            LoopView loop = replica.loop();
            if (sleep != null
                    && loop != null
                    && concerns(replica.spec.id(), loop.raft().membership().all(), host)
                    && sleep.onHostChanged(host)) {
                shard.queue.addPaced(replica);
            }
        }
    }

    @Override
    public void onPortClosed(int host) {
        for (Replica replica : shard.replicas()) {
            LoopView loop = replica.loop();
            if (replica.sleep() != null && loop != null && loop.raft().leaderId() == host) {
                shard.queue.addPaced(replica);
            }
        }
    }

    private boolean concerns(int groupId, List<Member> members, int host) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).id() == host) {
                return true;
            }
        }
        Catalogue.Entry group = shard.catalogue.find(groupId);
        return group != null && group.hosts().contains(host);
    }

    @Override
    public void onGivenUp(int host, int groupId) {
        Replica replica = shard.find(groupId);
        if (replica != null) {
            replica.onPeerStopped(host);
        }
        GroupSleep sleep = replica == null ? null : replica.sleep();
        if (replica != null && sleep != null && sleep.onGivenUp(host)) {
            shard.queue.addPaced(replica);
        }
    }
}
