package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;

/**
 * Sends a share of the generator's calls as linearizable reads, and checks that each reflects the commands that were acknowledged before it.
 */
public final class ReadMix implements Session {
    private final int percent;
    private final Session session;
    private final AtomicLong acknowledged = new AtomicLong();

    /** For each read in flight: the acknowledged commands when it was sent. */
    private final long[] required = new long[Recording.MOST_UNDER_WAY];

    private long reads;

    public ReadMix(int percent, Connector connector, Replies replies) throws Exception {
        this.percent = percent;
        this.session = connector.connect(new CheckedReplies(replies));
    }

    /** The number of reads that were sent. */
    long reads() {
        return reads;
    }

    @Override
    public boolean offer(DirectBuffer call, int length) {
        long token = call.getLong(0, ByteOrder.LITTLE_ENDIAN);
        // By the token, so that a refused call is repeated as the same kind.
        if (Math.floorMod(Hashing.hash(token), 100) >= percent) {
            return session.offer(call, length);
        }
        required[slot(token)] = acknowledged.get();
        boolean isSent = session.offerRead(call, length);
        reads += isSent ? 1 : 0;
        return isSent;
    }

    private static int slot(long token) {
        return (int) token & (Recording.MOST_UNDER_WAY - 1);
    }

    @Override
    public void poll() {
        session.poll();
    }

    @Override
    public boolean bringsAnswers() {
        return session.bringsAnswers();
    }

    @Override
    public boolean staysAwake() {
        return session.staysAwake();
    }

    @Override
    public void rest() {
        session.rest();
    }

    @Override
    public void close() throws Exception {
        session.close();
    }

    private final class CheckedReplies implements Replies {
        private final Replies replies;

        CheckedReplies(Replies replies) {
            this.replies = replies;
        }

        @Override
        public void onReply(long token) {
            acknowledged.incrementAndGet();
            replies.onReply(token);
        }

        @Override
        public void onRead(long token, long applied) {
            if (applied < required[slot(token)]) {
                replies.onWrongAnswer("read " + token + " is stale: it saw " + applied + " commands, after "
                        + required[slot(token)] + " were acknowledged");
            }
            replies.onReply(token);
        }

        @Override
        public void onRefused(long token, String reason) {
            replies.onRefused(token, reason);
        }

        @Override
        public void onUnknown(long token, String reason) {
            replies.onUnknown(token, reason);
        }

        @Override
        public void onFailure(String why) {
            replies.onFailure(why);
        }

        @Override
        public void onToleratedFailure(String why) {
            replies.onToleratedFailure(why);
        }

        @Override
        public void onWrongAnswer(String what) {
            replies.onWrongAnswer(what);
        }
    }
}
