package io.balsa.turn;

import io.balsa.api.Membership;
import io.balsa.api.RaftListener;
import io.balsa.api.RoleName;
import io.balsa.listener.ListenerThread;
import io.balsa.membership.MembershipCodec;
import java.util.List;

/**
 * Loads the code that only a candidate or a leader runs. Without a class archive that takes a JVM some 20 ms. A follower would spend them on its
 * loop during its first election, while every client waits. Not on the loop.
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

    private LeaderRehearsal() {}

    static void run(Membership membership) {
        MembershipCodec.encode(membership);
        ListenerThread nobody =
                new ListenerThread(new RaftListener() {}, Thread.ofVirtual().factory(), 1);
        nobody.onRole(RoleName.LEADER, 0);
        nobody.end();
        for (String name : CLASSES) {
            try {
                Class.forName(name);
            } catch (ClassNotFoundException e) {
                // A tool has renamed the classes. The loop loads them when it needs them.
                return;
            }
        }
    }
}
