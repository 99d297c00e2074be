package io.balsa.redis;

import io.balsa.api.Reason;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.Users;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the age of the users against which this node checks commands. A node that lags or has just restarted does not know of recent
 * changes, but could still forward writes to the leader. After a linearizable read, the node has applied every change that was
 * committed before the read began, so the lease runs from that moment. Any thread.
 */
final class UsersLease {
    private final Replicated replicated;
    private final long durationNs;
    private final AtomicLong endNs = new AtomicLong(System.nanoTime());

    UsersLease(Replicated replicated, long durationNs) {
        this.replicated = replicated;
        this.durationNs = durationNs;
    }

    /** Whether the local users are recent enough for a command that arrived at that time. */
    boolean covers(long receivedNs) {
        return receivedNs - endNs.get() < 0;
    }

    /** Waits for a linearizable read. @return why it failed; null if it succeeded */
    @Nullable
    Reason renew() {
        long startNs = System.nanoTime();
        return extendUnless(check(Question.query(replicated, new RequestEncoder().begin(Operation.SIZE))), startNs);
    }

    /** The same, behind the writes of a connection. */
    @Nullable
    Reason renew(Call call) {
        long startNs = System.nanoTime();
        call.request(Operation.SIZE);
        return extendUnless(check(call.ask()), startNs);
    }

    /** How often to renew so that commands never wait for it. */
    long renewalIntervalNs() {
        return durationNs / 3;
    }

    /** A node that is behind a full disk, overloaded, or on the other side of a dispute, has the leader answer its reads. Its users are then as good if they are the leader's. */
    private @Nullable Reason check(Question read) {
        if (read.reason() != null || !read.wasForwarded()) {
            return read.reason();
        }
        Question hash = Question.query(replicated, new RequestEncoder().begin(Users.HASH_QUERY));
        if (hash.reason() != null) {
            return hash.reason();
        }
        ByteBuffer answer = ByteBuffer.wrap(hash.answer()).order(ByteOrder.LITTLE_ENDIAN);
        boolean isSame = answer.capacity() == 1 + Long.BYTES
                && answer.getLong(1) == replicated.users().hash();
        if (isSame) {
            return null;
        }
        // Users that are known to differ must not serve for the rest of the lease.
        endNs.set(System.nanoTime() - durationNs);
        return Reason.DISK_FULL;
    }

    private @Nullable Reason extendUnless(@Nullable Reason failure, long startNs) {
        if (failure == null) {
            endNs.accumulateAndGet(startNs + durationNs, (a, b) -> a - b > 0 ? a : b);
        }
        return failure;
    }
}
