package io.balsa.internal.request;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.codec.BooleanType;
import io.balsa.codec.CodeReportDecoder;
import io.balsa.codec.CodeReportEncoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges {@code CodeReport}s, and knows what the members can apply (Rule 73). A report holds for one incarnation of its sender, because
 * the next may run other code, and also while that member is down. Only sending and receiving allocate. Loop thread.
 */
final class CodeReports {
    /** A sleeping leader looks so often in each wait whether a member that is behind has gone down. */
    private static final int LOOKS_PER_WAIT = 8;

    private final Int2ObjectHashMap<Report> reports = new Int2ObjectHashMap<>();
    private final Quorum.Score versionScore = this::versionOf;
    private final Quorum.Score schemaScore = this::schemaMatchOf;
    private final LoopContext context;
    private final Raft raft;
    private final MemberVersions wire;
    private final MemberCode own;
    private final Absences absences;
    private final AnnouncedCode announced;
    private final Service service;

    private boolean isOutdated;
    private long nextAtNs;

    /** @param isInformed whether the member has answered this node's report */
    private record Report(long incarnation, MemberCode code, boolean isOutdated, boolean isInformed) {}

    CodeReports(LoopContext context, Service service, MemberVersions wire, MemberCode own) {
        this.service = service;
        this.absences = new Absences(context);
        this.announced = new AnnouncedCode(service.version().journal());
        this.context = context;
        this.raft = context.raft();
        this.wire = wire;
        this.own = own;
        this.nextAtNs = context.clock().nowNs();
    }

    /** Sends this node's report to the running members that have not answered it. */
    void announce() {
        absences.watch(memberIds());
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
        if (isUpgrade(code)) {
            announced.put(
                    member,
                    raft.envelope().lives().of(member),
                    code,
                    id -> raft.membership().find(id) != null);
        }
        if (isSenderOutdated) {
            raft.members().onConditionsChanged();
        }
        if (!isReply) {
            send(member, true);
        }
    }

    /** The members of a new log report too, which is not worth a note. */
    private boolean isUpgrade(MemberCode code) {
        String schema = service.schemas().committed();
        return (raft.lastIndex() > 1 && code.version() > service.version().committed())
                || (schema != null && code.schemaHash() != MemberCode.hashOf(schema));
    }

    /** This node is outdated, which the others must hear, or they would hand it the leadership. @return whether that is news */
    boolean onOutdated() {
        if (isOutdated) {
            return false;
        }
        isOutdated = true;
        reports.clear();
        raft.members().onConditionsChanged();
        return true;
    }

    boolean isOutdated(int member) {
        Report report = reportOf(member);
        return isSelf(member) ? isOutdated : report != null && report.isOutdated;
    }

    /** The highest version that a majority has and no awaited member lacks. */
    int commonVersion(boolean skipsUnheard) {
        return (int) common(versionScore, skipsUnheard);
    }

    /** Whether a majority has this node's schema, and no awaited member lacks it. */
    boolean isSchemaCommon() {
        return common(schemaScore, false) > 0;
    }

    private long common(Quorum.Score score, boolean skipsUnheard) {
        long common = Math.max(0, raft.members().quorum().reached(score));
        for (int member : memberIds()) {
            if (isAwaited(member) && !(skipsUnheard && wire.of(member, raft) == 0)) {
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

    /** Whether an awaited member lacks this node's version or schema, or cannot report that it has them. */
    boolean isAnyBehind() {
        for (int member : memberIds()) {
            MemberCode code = codeOf(member);
            if (isAwaited(member) && (code == null ? !mayAnswer(member) : !code.covers(own))) {
                return true;
            }
        }
        return false;
    }

    /** When a leader that gets no other turn has to look at the members that are behind; {@link Long#MAX_VALUE} for never. */
    long untilNextLookNs() {
        // The end of this turn may have found a member silent.
        absences.watch(memberIds());
        long intervalNs = Math.max(
                absences.waitNs() / LOOKS_PER_WAIT, context.raftConfig().electionTimeoutNs());
        long untilNs = Long.MAX_VALUE;
        for (int member : memberIds()) {
            if (isBehind(member, own)) {
                untilNs = Math.min(untilNs, isRunning(member) ? intervalNs : absences.remainingNs(member));
            }
        }
        return untilNs;
    }

    private boolean isBehind(int member, MemberCode wanted) {
        MemberCode code = codeOf(member);
        return isAwaited(member) && (code == null || !code.covers(wanted));
    }

    /** The awaited members that are not known to have that code. */
    List<Integer> lacking(MemberCode wanted) {
        List<Integer> lacking = new ArrayList<>();
        for (int member : memberIds()) {
            if (isBehind(member, wanted)) {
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

    /** Null if it is unknown. A member that may be running has to report again after this node's restart. */
    private @Nullable MemberCode codeOf(int member) {
        if (isSelf(member)) {
            return own;
        }
        Report report = reportOf(member);
        if (report != null) {
            return report.code;
        }
        return isRunning(member)
                ? null
                : announced.of(member, raft.envelope().lives().of(member));
    }

    private @Nullable Report reportOf(int member) {
        Report report = reports.get(member);
        return report != null && report.incarnation == raft.envelope().lives().of(member) ? report : null;
    }

    private boolean mayAnswer(int member) {
        return !isSelf(member) && isRunning(member);
    }

    /** The leader that began the log does not wait for a member that has never run. */
    private boolean isAwaited(int member) {
        boolean hasNeverRun = !isRunning(member) && wire.of(member, raft) == 0 && isFirstLeader();
        return !hasNeverRun && absences.isAwaited(member);
    }

    private boolean isFirstLeader() {
        return context.isLeader() && raft.firstIndex() == 1 && raft.lastIndex() > 0 && raft.termAt(1) == raft.term();
    }

    private boolean isRunning(int member) {
        return !raft.members().isSilent(member);
    }

    private boolean isSelf(int member) {
        return member == raft.envelope().nodeId();
    }

    private int[] memberIds() {
        return wire.idsOf(raft);
    }
}
