package io.balsa.transport.aeron;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.collections.Hashing;
import org.jspecify.annotations.Nullable;

/** Carries the error frames that receivers send from the driver to the {@link Outbound} that they concern. Any thread. */
final class Rejections {
    private final ConcurrentHashMap<Long, AtomicReference<@Nullable Rejection>> mailboxes = new ConcurrentHashMap<>();

    void watch(int sessionId, int streamId, AtomicReference<@Nullable Rejection> mailbox) {
        mailboxes.put(Hashing.compoundKey(sessionId, streamId), mailbox);
    }

    void unwatch(int sessionId, int streamId, AtomicReference<@Nullable Rejection> mailbox) {
        mailboxes.remove(Hashing.compoundKey(sessionId, streamId), mailbox);
    }

    void onErrorFrame(int sessionId, int streamId, String message) {
        AtomicReference<@Nullable Rejection> mailbox = mailboxes.get(Hashing.compoundKey(sessionId, streamId));
        if (mailbox != null) {
            mailbox.set(Rejection.parse(message));
        }
    }
}
