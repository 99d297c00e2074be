package io.balsa.internal.request;

import io.balsa.api.Membership;
import io.balsa.internal.membership.MembershipCodec;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Loads the code that only a candidate or a leader runs. Without a class archive that takes a JVM some 20 ms. A follower would spend them on its
 * loop during its first election, while every client waits.
 */
public final class LeaderRehearsal {
    /** By name, because most are private to their packages. {@code -Xlog:class+load} during {@code bench failover} shows what is missing. */
    static final List<String> CLASSES = List.of(
            "io.balsa.api.PeerState",
            "io.balsa.codec.RepliesEncoder",
            "io.balsa.codec.ReplyStatus",
            "io.balsa.codec.RequestKind",
            "io.balsa.core.ColdFrames",
            "io.balsa.core.ColdFrames$Run",
            "io.balsa.core.RoundTrip",
            "io.balsa.core.Window",
            "io.balsa.internal.request.DuplicateFilter",
            "io.balsa.internal.request.FrameQueue",
            "io.balsa.internal.request.LostReplies",
            "org.agrona.collections.LongArrayList");

    private static final AtomicBoolean IS_BEGUN = new AtomicBoolean();

    private LeaderRehearsal() {}

    /**
     * Begins on a thread of its own, once for all nodes of a JVM.
     *
     * @param more what other packages rehearse on that thread
     */
    public static void begin(Membership membership, Runnable more) {
        if (!IS_BEGUN.getAndSet(true)) {
            Thread.ofPlatform().daemon().name("balsa-rehearsal").start(() -> run(membership, more));
        }
    }

    private static void run(Membership membership, Runnable more) {
        try {
            MembershipCodec.encode(membership);
            more.run();
            for (String name : CLASSES) {
                Class.forName(name);
            }
        } catch (ClassNotFoundException | LinkageError e) {
            // A tool has renamed the classes, or their loader was closed. A loop that needs them loads them itself.
        }
    }
}
