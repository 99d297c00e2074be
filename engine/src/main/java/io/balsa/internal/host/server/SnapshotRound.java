package io.balsa.internal.host.server;

import io.balsa.internal.host.HostReport;
import io.balsa.internal.runtime.LoopView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Has every replica of a host take a snapshot, for a backup. The catalogue goes first, so that each group in its snapshot gets one. The
 * steps run on the shard.
 */
final class SnapshotRound {
    private static final long POLL_NS = 20_000_000;

    private final Shard shard;
    private final long timeoutNs;
    private final long beganNs;
    private final List<Request> pending = new ArrayList<>();
    private final List<String> failed = new ArrayList<>();
    private final Consumer<List<String>> onEnded;
    private long pollAtNs;
    private boolean isCatalogueAsked;
    private boolean areGroupsAsked;

    private static final class Request {
        final Replica replica;
        /** What the snapshot must reach; 0 until the replica runs. */
        long index;

        boolean isAsked;
        boolean isAskedEarly;

        Request(Replica replica) {
            this.replica = replica;
        }
    }

    private SnapshotRound(Shard shard, long timeoutNs, Consumer<List<String>> onEnded) {
        this.shard = shard;
        this.timeoutNs = timeoutNs;
        this.beganNs = shard.nowNs();
        this.onEnded = onEnded;
        pollAtNs = beganNs;
    }

    /** The result names the groups that have stopped, or have no such snapshot in time. Any thread. */
    static CompletableFuture<List<String>> run(Shard shard, long timeoutNs) {
        return shard.request(onEnded -> shard.begin(new SnapshotRound(shard, timeoutNs, onEnded)));
    }

    /** For a request in the catalogue's log. The host's report has the result. */
    static void runForClient(Shard shard, long requestIndex, long timeoutNs) {
        SnapshotRound round = new SnapshotRound(shard, timeoutNs, failed -> {
            if (requestIndex > shard.snapshots.requestIndex()) {
                shard.snapshots = new HostReport.Snapshots(requestIndex, HostReport.Groups.of(failed));
            }
        });
        shard.post(() -> shard.begin(round));
    }

    /** Once a round of the shard, and once after its end. @return whether this has ended */
    boolean poll(long nowNs) {
        if (nowNs - pollAtNs < 0 && !shard.hasEnded()) {
            return false;
        }
        pollAtNs = nowNs + POLL_NS;
        boolean hasEnded = step();
        if (hasEnded) {
            onEnded.accept(failed.stream().sorted().toList());
        }
        return hasEnded;
    }

    /** @return whether the round has ended */
    private boolean step() {
        if (!isCatalogueAsked) {
            isCatalogueAsked = true;
            add(true);
        }
        pending.removeIf(this::advance);
        if (pending.isEmpty() && !areGroupsAsked) {
            areGroupsAsked = true;
            add(false);
            pending.removeIf(this::advance);
        }
        return pending.isEmpty();
    }

    private void add(boolean isCatalogue) {
        shard.replicas().stream()
                .filter(replica -> replica.isCatalogue() == isCatalogue)
                .forEach(replica -> pending.add(new Request(replica)));
    }

    /** @return whether nothing more is to be done for it */
    private boolean advance(Request request) {
        Replica replica = request.replica;
        LoopView loop = replica.loop();
        if (shard.find(replica.spec.id()) == null) {
            return true;
        }
        if (loop != null && !replica.hasEnded()) {
            if (request.index == 0) {
                // After a restart the commit index is not known yet, and the state may be much older than the log.
                request.index = Math.max(1, loop.raft().lastIndex());
            }
            // Entries that were not committed may be truncated.
            request.index = Math.clamp(loop.raft().lastIndex(), 1, request.index);
            if (loop.snapshotIndex() >= request.index) {
                return true;
            }
            if (!request.isAsked && loop.appliedIndex() >= request.index) {
                request.isAsked = true;
                ask(replica, loop);
            } else if (!request.isAskedEarly && loop.raft().leaderId() == 0) {
                // If the majority is lost, what was applied is all that can be saved.
                request.isAskedEarly = true;
                ask(replica, loop);
            }
        }
        long limitNs = replica.isCatalogue() ? timeoutNs / 2 : timeoutNs;
        boolean isGivenUp = replica.hasEnded() || shard.hasEnded() || shard.nowNs() - beganNs >= limitNs;
        if (isGivenUp) {
            failed.add(replica.spec.name());
        }
        return isGivenUp;
    }

    private void ask(Replica replica, LoopView loop) {
        loop.wantSnapshot();
        shard.queue.addPaced(replica);
    }
}
