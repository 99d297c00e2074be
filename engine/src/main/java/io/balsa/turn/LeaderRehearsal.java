package io.balsa.turn;

import io.balsa.api.Membership;
import io.balsa.api.RaftListener;
import io.balsa.api.RoleName;
import io.balsa.listener.ListenerThread;
import io.balsa.membership.MembershipCodec;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Loads the code that only a candidate or a leader runs. Without a class archive that takes a JVM some 20 ms. A follower would spend them on its
 * loop during its first election, while every client waits.
 */
final class LeaderRehearsal {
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
            "io.balsa.node.DuplicateFilter",
            "io.balsa.node.FrameQueue",
            "io.balsa.node.LostReplies",
            "org.agrona.collections.LongArrayList");

    private static final AtomicBoolean IS_BEGUN = new AtomicBoolean();

    private LeaderRehearsal() {}

    /** Begins on a thread of its own, once for all nodes of a JVM. */
    static void begin(Membership membership) {
        if (!IS_BEGUN.getAndSet(true)) {
            Thread.ofPlatform().daemon().name("balsa-rehearsal").start(() -> run(membership));
        }
    }

    private static void run(Membership membership) {
        try {
            MembershipCodec.encode(membership);
            ListenerThread nobody =
                    new ListenerThread(new RaftListener() {}, Thread.ofVirtual().factory(), 1);
            nobody.onRole(RoleName.LEADER, 0);
            nobody.end();
            for (String name : CLASSES) {
                Class.forName(name);
            }
        } catch (ClassNotFoundException | LinkageError e) {
            // A tool has renamed the classes, or their loader was closed. A loop that needs them loads them itself.
        }
    }
}
