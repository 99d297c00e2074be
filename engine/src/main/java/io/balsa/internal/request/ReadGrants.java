package io.balsa.internal.request;

import io.balsa.codec.ReadIndexReplyEncoder;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.peer.Introductions;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import org.agrona.ExpandableArrayBuffer;

/**
 * The leader's side of reads on followers: each question waits for a round that confirms the leadership, and is answered
 * with the read index of the moment it came. Loop thread.
 */
public final class ReadGrants implements LoopPart {
    private static final long NOT_LEADER = -1;
    private static final int NOBODY = 0;

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(0);
    private final ReadIndexReplyEncoder reply = new ReadIndexReplyEncoder();
    private final LoopContext context;
    private int mask = -1;
    private long[] members = Rings.EMPTY;
    private long[] questions = Rings.EMPTY;
    private long[] rounds = Rings.EMPTY;
    private long[] readIndices = Rings.EMPTY;
    private long oldest;
    private long next;
    private long term;

    public ReadGrants(LoopContext context) {
        this.context = context;
    }

    /**
     * A member asks. When too many do, the question is dropped, and asked again.
     *
     * @param isOpponent whether its state differs from this one. It may not have heard of that, or run a release that would answer anyway
     */
    public void onQuestion(int member, long question, boolean isOpponent) {
        if (question == Introductions.NO_QUESTION || isOpponent) {
            answer(member, question, NOT_LEADER);
            return;
        }
        forgetOtherTerms();
        long round = context.openRead();
        if (round < 0) {
            answer(member, question, NOT_LEADER);
        } else if (next - oldest < context.limits().backlogs().maxReadRounds()) {
            if (next - oldest > mask) {
                resize(Math.max(1, 2 * (mask + 1)));
            }
            int slot = (int) next++ & mask;
            members[slot] = member;
            questions[slot] = question;
            rounds[slot] = round;
            readIndices[slot] = context.raft().readIndex();
        }
    }

    /**
     * A member begins another life, in which it numbers its questions from 1 again: what is granted to the earlier life would be
     * taken for the answer to a later question, with a read index from before it.
     */
    public void onReborn(int member) {
        for (long i = oldest; i < next; i++) {
            int slot = (int) i & mask;
            if (members[slot] == member) {
                members[slot] = NOBODY;
            }
        }
    }

    /** Answers the questions whose round is confirmed. */
    public int grant() {
        if (oldest == next) {
            return 0;
        }
        forgetOtherTerms();
        long confirmed = context.raft().confirmedRound();
        int granted = 0;
        for (; oldest < next && rounds[(int) oldest & mask] <= confirmed; oldest++) {
            int slot = (int) oldest & mask;
            answer(members[slot], questions[slot], readIndices[slot]);
            granted++;
        }
        return granted;
    }

    /** Gives up the arrays, when no question waits. */
    @Override
    public void releaseBuffers() {
        if (oldest == next) {
            resize(0);
        }
    }

    private void resize(int slots) {
        members = Rings.resized(members, slots, oldest, next);
        questions = Rings.resized(questions, slots, oldest, next);
        rounds = Rings.resized(rounds, slots, oldest, next);
        readIndices = Rings.resized(readIndices, slots, oldest, next);
        mask = slots - 1;
    }

    /** A round of one leadership says nothing of the reads of another. */
    private void forgetOtherTerms() {
        boolean isSame = context.isLeader() && context.raft().term() == term;
        if (!isSame) {
            for (; oldest < next; oldest++) {
                int slot = (int) oldest & mask;
                answer(members[slot], questions[slot], NOT_LEADER);
            }
            term = context.raft().term();
        }
    }

    private void answer(long member, long question, long readIndex) {
        if (member == NOBODY) {
            return;
        }
        Link link = context.links().to((int) member);
        link.envelope(frame, ReadIndexReplyEncoder.TEMPLATE_ID, ReadIndexReplyEncoder.BLOCK_LENGTH);
        reply.wrap(frame, Envelope.LENGTH).correlationId(question).readIndex(readIndex);
        link.send(frame, 0, reply.limit());
    }

    /** Whether no question waits. */
    @Override
    public boolean isIdle() {
        return oldest == next;
    }
}
