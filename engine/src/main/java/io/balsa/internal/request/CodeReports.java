package io.balsa.internal.request;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.BooleanType;
import io.balsa.codec.CodeReportDecoder;
import io.balsa.codec.CodeReportEncoder;
import io.balsa.core.Raft;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.Features;
import io.balsa.internal.wire.ReceivedFrame;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges {@code CodeReport}s, and knows what the members can apply (Rule 73). A report holds for one incarnation of its sender, because
 * the next may run other code. Only sending and receiving allocate. Loop thread.
 */
final class CodeReports {
    private final Int2ObjectHashMap<Report> reports = new Int2ObjectHashMap<>();
    private final Quorum.Score versionScore = this::versionOf;
    private final Quorum.Score schemaScore = this::schemaMatchOf;
    private final LoopContext context;
    private final Raft raft;
    private final MemberVersions wire;
    private final MemberCode own;

    private @Nullable Membership membership;
    private int[] memberIds = {};
    private boolean isOutdated;
    private long nextAtNs;

    /** @param isInformed whether the member has answered this node's report */
    private record Report(long incarnation, MemberCode code, boolean isOutdated, boolean isInformed) {}

    CodeReports(LoopContext context, MemberVersions wire, MemberCode own) {
        this.context = context;
        this.raft = context.raft();
        this.wire = wire;
        this.own = own;
        this.nextAtNs = context.clock().nowNs();
    }

    /** Sends this node's report to the running members that have not answered it. */
    void announce() {
        long nowNs = context.clock().nowNs();
        if (nowNs - nextAtNs < 0) {
            return;
        }
        for (int member : memberIds()) {
            Report report = reportOf(member);
            if (mayAnswer(member) && (report == null || !report.isInformed)) {
                nextAtNs = nowNs + context.raftConfig().heartbeatIntervalNs();
                send(member, false);
            }
        }
    }

    private void send(int member, boolean isReply) {
        Link link = context.links().to(member);
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        byte[] text = own.schema().getBytes(US_ASCII);
        link.envelope(frame, CodeReportEncoder.TEMPLATE_ID, CodeReportEncoder.BLOCK_LENGTH);
        CodeReportEncoder report = new CodeReportEncoder()
                .wrap(frame, Envelope.LENGTH)
                .schemaHash(own.schemaHash())
                .highestVersion(own.version())
                .outdated(isOutdated ? BooleanType.TRUE : BooleanType.FALSE)
                .reply(isReply ? BooleanType.TRUE : BooleanType.FALSE);
        int room = link.maxFrameLength() - report.limit() - CodeReportEncoder.schemaTextHeaderLength();
        report.putSchemaText(text, 0, text.length <= room ? text.length : 0);
        link.send(frame, 0, report.limit());
    }

    void onReport(ReceivedFrame received, DirectBuffer frame) {
        CodeReportDecoder report =
                new CodeReportDecoder().wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        int member = received.sender();
        byte[] bytes = new byte[report.schemaTextLength()];
        report.getSchemaText(bytes, 0, bytes.length);
        String text = new String(bytes, US_ASCII);
        MemberCode code = new MemberCode(
                report.highestVersion(),
                report.schemaHash(),
                MemberCode.hashOf(text) == report.schemaHash() ? text.intern() : "");
        boolean isReply = report.replyRaw() == BooleanType.TRUE.value();
        boolean isSenderOutdated = report.outdatedRaw() == BooleanType.TRUE.value() || isOutdated(member);
        Report earlier = reportOf(member);
        reports.put(
                member,
                new Report(
                        raft.envelope().lives().of(member),
                        code,
                        isSenderOutdated,
                        isReply || (earlier != null && earlier.isInformed)));
        if (isSenderOutdated) {
            raft.members().onOutdated(this::isOutdated);
        }
        if (!isReply) {
            send(member, true);
        }
    }

    /** This node is outdated, which the others must hear, or they would hand it the leadership. @return whether that is news */
    boolean onOutdated() {
        if (isOutdated) {
            return false;
        }
        isOutdated = true;
        reports.clear();
        raft.members().onOutdated(this::isOutdated);
        return true;
    }

    private boolean isOutdated(int member) {
        Report report = reportOf(member);
        return isSelf(member) ? isOutdated : report != null && report.isOutdated;
    }

    /** The highest version that a majority has and no running member lacks. */
    int commonVersion(boolean skipsUnheard) {
        return (int) common(versionScore, skipsUnheard);
    }

    /** Whether a majority has this node's schema, and no running member lacks it. */
    boolean isSchemaCommon() {
        return common(schemaScore, false) > 0;
    }

    private long common(Quorum.Score score, boolean skipsUnheard) {
        long common = Math.max(0, raft.members().quorum().reached(score));
        for (int member : memberIds()) {
            if (isRunning(member) && !(skipsUnheard && wire.of(member, raft) == 0)) {
                common = Math.min(common, score.of(member));
            }
        }
        return common;
    }

    private long versionOf(int member) {
        MemberCode code = codeOf(member);
        return code == null ? 0 : Math.min(code.version(), own.version());
    }

    private long schemaMatchOf(int member) {
        MemberCode code = codeOf(member);
        return code != null && code.schemaHash() == own.schemaHash() ? 1 : 0;
    }

    /** Whether the report of a running member is still to come. */
    boolean isIncomplete() {
        for (int member : memberIds()) {
            if (mayAnswer(member) && reportOf(member) == null) {
                return true;
            }
        }
        return false;
    }

    /** Whether a running member is known to lack this node's version or schema. */
    boolean isAnyBehind() {
        for (int member : memberIds()) {
            MemberCode code = codeOf(member);
            if (code == null ? isRunning(member) && !mayAnswer(member) : !code.covers(own)) {
                return true;
            }
        }
        return false;
    }

    /** The running members that are not known to have that code. */
    List<Integer> lacking(MemberCode wanted) {
        List<Integer> lacking = new ArrayList<>();
        for (int member : memberIds()) {
            MemberCode code = codeOf(member);
            if (isRunning(member) && (code == null || !code.covers(wanted))) {
                lacking.add(member);
            }
        }
        return lacking;
    }

    /** What members have reported, where it differs from this node's code. */
    List<MemberCode> otherCode() {
        List<MemberCode> others = new ArrayList<>();
        for (int member : memberIds()) {
            Report report = reportOf(member);
            if (report != null && !(report.code.covers(own) && own.covers(report.code))) {
                others.add(report.code);
            }
        }
        return others;
    }

    /** Null if it is unknown, or the member is silent and may have been rolled back since. */
    private @Nullable MemberCode codeOf(int member) {
        if (isSelf(member)) {
            return own;
        }
        Report report = reportOf(member);
        return report == null || !isRunning(member) ? null : report.code;
    }

    private @Nullable Report reportOf(int member) {
        Report report = reports.get(member);
        return report != null && report.incarnation == raft.envelope().lives().of(member) ? report : null;
    }

    private boolean mayAnswer(int member) {
        int spoken = wire.of(member, raft);
        return !isSelf(member) && isRunning(member) && (spoken == 0 || spoken >= Features.UPGRADES);
    }

    private boolean isRunning(int member) {
        return !raft.members().isSilent(member);
    }

    private boolean isSelf(int member) {
        return member == raft.envelope().nodeId();
    }

    /** Learners included. */
    @SuppressWarnings("ReferenceEquality")
    private int[] memberIds() {
        Membership present = raft.membership();
        if (present != membership) {
            membership = present;
            memberIds = present.all().stream().mapToInt(Member::id).sorted().toArray();
        }
        return memberIds;
    }
}
