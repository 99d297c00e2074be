package io.balsa.internal.host.server;

import io.balsa.internal.core.RaftView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Linearizable reads of the members of the groups that this host leads (Rule 68). A leader may have been deposed long ago without knowing,
 * so a majority confirms it first, as for ReadIndex. No lease replaces that. Shard thread.
 */
final class MembershipReads {
    private final Shard shard;
    private final Map<Key, Read> pending = new LinkedHashMap<>();

    private record Key(int groupId, int host) {}

    private record Read(long id, Replica replica, long term, long round, long index, Consumer<RaftView> reader) {}

    MembershipReads(Shard shard) {
        this.shard = shard;
    }

    /**
     * Calls the reader once the leader is confirmed and its latest configuration is committed, or never. The caller repeats this until then.
     *
     * @param host on whose behalf; each has one read of a group at a time
     * @param id a read with the same id as the pending one only asks the members again, and any other replaces it
     */
    void read(int groupId, int host, long id, Consumer<RaftView> reader) {
        Replica replica = shard.find(groupId);
        if (replica == null || !replica.leads() || replica.isBlocked) {
            return;
        }
        RaftView raft = coreOf(replica);
        Read read = new Read(id, replica, raft.term(), replica.openRead(), raft.readIndex(), reader);
        pending.merge(new Key(groupId, host), read, (earlier, later) -> earlier.id() == id ? earlier : later);
        shard.queue.addPaced(replica);
    }

    /** Once a round, after the turns. */
    void poll() {
        if (!pending.isEmpty()) {
            pending.values().removeIf(MembershipReads::tryToEnd);
        }
    }

    private static boolean tryToEnd(Read read) {
        RaftView raft = coreOf(read.replica());
        if (!read.replica().leads() || raft.term() != read.term()) {
            return true;
        }
        boolean isConfirmed = !read.replica().isBlocked
                && raft.confirmedRound() >= read.round()
                && raft.commitIndex() >= Math.max(read.index(), raft.members().configurationIndex());
        if (isConfirmed) {
            read.reader().accept(raft);
        }
        return isConfirmed;
    }

    private static RaftView coreOf(Replica replica) {
        return Objects.requireNonNull(replica.loop()).raft();
    }
}
