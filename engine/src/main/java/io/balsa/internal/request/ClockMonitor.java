package io.balsa.internal.request;

import io.balsa.api.ClockEvent;
import io.balsa.api.Member;
import io.balsa.api.RaftListener;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.ClockNoticeDecoder;
import io.balsa.codec.ClockNoticeEncoder;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.node.Counter;
import io.balsa.spi.Plausible;
import io.balsa.spi.TimeStamps;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Keeps a wrong wall clock out of the log (Rule 33), and reports wrong clocks and a cluster time that stands in the future.
 *
 * <p>Members report their clocks in their replies to vote requests and appends, so a leader knows a majority's from its election on. While any
 * clock is skewed, the leader sends the time that it goes by to all members. A cluster with good clocks sends no extra message. Loop thread.
 */
public final class ClockMonitor {
    private static final long NS_PER_MS = 1_000_000;
    private static final long CHECK_INTERVAL_NS = 250 * NS_PER_MS;
    /** For so many checks a follower goes by the leader's last notice. */
    private static final int NOTICE_CHECKS = 8;
    /** A condition is reported once it has held for so many checks: a reply that was delayed looks like a clock that is behind. */
    private static final int CONFIRMING_CHECKS = 5;

    private final VoteReplyDecoder voteReply = new VoteReplyDecoder();
    private final AppendReplyDecoder appendReply = new AppendReplyDecoder();
    private final ClockNoticeDecoder receivedNotice = new ClockNoticeDecoder();
    private final ClockNoticeEncoder notice = new ClockNoticeEncoder();
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(0);
    private final Alarm skew = new Alarm(Counter.CLOCK_SKEW_MS, ClockEvent.SKEWED, ClockEvent.SKEW_ENDED);
    private final Alarm ahead =
            new Alarm(Counter.CLUSTER_TIME_AHEAD_MS, ClockEvent.CLUSTER_TIME_AHEAD, ClockEvent.CLUSTER_TIME_CURRENT);
    private final LoopContext context;
    private final Raft raft;
    private final LoopClock clock;
    private final RaftListener listener;
    private final MajorityClock majority;
    private final long limitMs;
    private boolean wasChecked;
    private long checkedAtNs;
    private long checkedAtMs;
    private int noticeChecksLeft;

    /** From here on the loop's clock gives the majority's time. */
    public ClockMonitor(LoopContext context, RaftListener listener) {
        this.context = context;
        this.raft = context.raft();
        this.clock = context.clock();
        this.listener = listener;
        limitMs = context.raftConfig().maxClockSkewNs() / NS_PER_MS;
        majority = new MajorityClock(
                raft.envelope().nodeId(), limitMs, context.raftConfig().electionTimeoutNs());
        if (limitMs > 0) {
            clock.correctBy(this::majorityTimeMs);
        }
    }

    private long majorityTimeMs(long wallMs) {
        majority.onTime(clock.nowNs());
        majority.onMembership(raft.membership(), raft.members().quorum());
        majority.onRole(context.isLeader());
        return majority.timeMs(wallMs, TimeStamps.millis(raft.lastTimeStamp()));
    }

    /** An admitted reply to an append or to a vote request. */
    public void onReply(ReceivedFrame received, DirectBuffer buffer) {
        int body = received.bodyOffset();
        int block = received.blockLength();
        long wallMs = received.template() == AppendReplyDecoder.TEMPLATE_ID
                ? appendReply.wrap(buffer, body, block, received.version()).clockMs()
                : voteReply.wrap(buffer, body, block, received.version()).clockMs();
        if (wallMs > 0 && Plausible.isCount(wallMs)) {
            majority.onTime(clock.nowNs());
            majority.onReport(received.sender(), wallMs);
        }
    }

    /** An admitted {@code ClockNotice}. */
    public void onNotice(ReceivedFrame received, DirectBuffer buffer) {
        long timeMs = receivedNotice
                .wrap(buffer, received.bodyOffset(), received.blockLength(), received.version())
                .timeMs();
        if (received.sender() == raft.leaderId() && Plausible.isCount(timeMs)) {
            majority.onTime(clock.nowNs());
            majority.onLeaderTime(timeMs);
            noticeChecksLeft = NOTICE_CHECKS;
        }
    }

    /** See {@link MajorityClock#onResumed}. */
    public void onResumed(long nowNs, long leapsNs, boolean hasSlept) {
        majority.onResumed(nowNs, leapsNs, hasSlept);
    }

    /**
     * Once a turn.
     *
     * @param appliedStamp the time stamp that the state machine has reached
     * @return whether a check was due, so that other periodic work needs no timer of its own
     */
    public boolean poll(long appliedStamp) {
        long nowNs = clock.nowNs();
        majority.onTime(nowNs);
        if (wasChecked && nowNs - checkedAtNs < CHECK_INTERVAL_NS) {
            return false;
        }
        if (limitMs > 0 && context.isLeader()) {
            checkAsLeader(nowNs);
        } else if (limitMs > 0 && raft.leaderId() != 0) {
            checkAsFollower(appliedStamp);
        }
        wasChecked = true;
        checkedAtNs = nowNs;
        checkedAtMs = clock.wallMs();
        return true;
    }

    private void checkAsLeader(long nowNs) {
        majority.invalidate();
        long timeMs = majorityTimeMs(clock.wallMs());
        long leapMs = clock.wallMs() - checkedAtMs - (nowNs - checkedAtNs) / NS_PER_MS;
        if (wasChecked && leapMs > limitMs && majority.isAlone()) {
            listener.onClock(ClockEvent.LEAPT, leapMs);
        }
        if (majority.haveReportsWaited()) {
            return;
        }
        skew.check(clock.wallMs() - timeMs);
        ahead.check(Math.max(0, TimeStamps.millis(raft.lastTimeStamp()) - timeMs));
        if (majority.isAnySkewed()) {
            sendNotices(timeMs);
        }
    }

    /** A follower goes by what it applied, because the end of its log may never be committed. While it replays an earlier era, that says nothing. */
    private void checkAsFollower(long appliedStamp) {
        boolean hasNotice = noticeChecksLeft > 0;
        noticeChecksLeft = Math.max(0, noticeChecksLeft - 1);
        if (hasNotice && majority.hasLeaderTimeWaited()) {
            return;
        }
        long timeMs = hasNotice ? majority.leaderTimeMs() : clock.wallMs();
        skew.check(clock.wallMs() - timeMs);
        boolean isOfLastEra = TimeStamps.era(appliedStamp) == TimeStamps.era(raft.lastTimeStamp());
        ahead.check(isOfLastEra ? Math.max(0, TimeStamps.millis(appliedStamp) - timeMs) : 0);
    }

    private void sendNotices(long timeMs) {
        notice.wrap(frame, Envelope.LENGTH).timeMs(timeMs);
        List<Member> members = raft.membership().all();
        for (Member member : members) {
            // Only a member that reports its clock knows this message. One that is lost is followed by the next.
            if (majority.isReporting(member.id())) {
                Link link = context.links().to(member.id());
                link.envelope(frame, ClockNoticeEncoder.TEMPLATE_ID, ClockNoticeEncoder.BLOCK_LENGTH);
                link.send(frame, 0, Envelope.LENGTH + ClockNoticeEncoder.BLOCK_LENGTH);
            }
        }
    }

    /** Leader: whether the log's time is further ahead of the time that it goes by than the limit allows. */
    boolean isClusterTimeAhead() {
        return TimeStamps.millis(raft.lastTimeStamp()) - clock.nowMs() > limitMs;
    }

    /** Leader: whether a majority agrees with the time that it goes by. Without a limit every clock does. */
    boolean hasMajority() {
        majority.invalidate();
        long timeMs = majorityTimeMs(clock.wallMs());
        return limitMs == 0 || (majority.hasMajority() && Math.abs(timeMs - clock.nowMs()) <= limitMs);
    }

    /** A difference that is reported, and shown in a counter, while it is beyond the limit. */
    private final class Alarm {
        private final Counter counter;
        private final ClockEvent raised;
        private final ClockEvent cleared;
        private int checksBeyond;

        private Alarm(Counter counter, ClockEvent raised, ClockEvent cleared) {
            this.counter = counter;
            this.raised = raised;
            this.cleared = cleared;
        }

        private void check(long differenceMs) {
            boolean wasRaised = checksBeyond == CONFIRMING_CHECKS;
            checksBeyond = Math.abs(differenceMs) > limitMs ? Math.min(checksBeyond + 1, CONFIRMING_CHECKS) : 0;
            boolean isRaised = checksBeyond == CONFIRMING_CHECKS;
            long shownMs = isRaised ? differenceMs : 0;
            context.counters().set(counter, shownMs);
            if (isRaised != wasRaised) {
                listener.onClock(isRaised ? raised : cleared, shownMs);
            }
        }
    }
}
