package io.balsa.internal.host;

import io.balsa.codec.BooleanType;
import io.balsa.codec.LogEndsReplyDecoder;
import io.balsa.codec.LogEndsReplyEncoder;
import io.balsa.internal.membership.NameSource;
import io.balsa.internal.wire.Envelope;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where the logs of a host's voting replicas end, for one page of groups. With these a backup learns that idle groups have nothing new.
 *
 * @param lastGroupId after which the next page begins; 0 if there is none
 * @param digest of the logs; never 0
 * @param logs by group id; empty if the request named that digest
 */
public record LogEnds(int host, int lastGroupId, long digest, Map<Integer, Log> logs) {

    /** {@code LogEndsReply} describes the components. */
    public record Log(
            long lastIndex, long lastTerm, long history, long snapshotIndex, int voters, boolean isDisputed) {}

    /** How many logs fit into a frame. */
    public static int capacity(int frameLength) {
        return (frameLength
                        - Envelope.LENGTH
                        - LogEndsReplyEncoder.BLOCK_LENGTH
                        - LogEndsReplyEncoder.LogsEncoder.HEADER_SIZE)
                / LogEndsReplyEncoder.LogsEncoder.sbeBlockLength();
    }

    public static long digestOf(Map<Integer, Log> logs) {
        long sum = 0;
        for (Map.Entry<Integer, Log> entry : logs.entrySet()) {
            Log log = entry.getValue();
            long hash = 0;
            for (long part : new long[] {
                entry.getKey(), log.lastIndex, log.lastTerm, log.history, log.snapshotIndex, log.isDisputed ? 1 : 0
            }) {
                hash = new NameSource(hash ^ part).getAsLong();
            }
            sum += hash;
        }
        return sum | 1;
    }

    public void writeTo(LogEndsReplyEncoder reply) {
        var rows = reply.digest(digest).lastGroupId(lastGroupId).logsCount(logs.size());
        logs.forEach((groupId, log) -> rows.next()
                .groupId(groupId)
                .lastIndex(log.lastIndex)
                .lastTerm(log.lastTerm)
                .historyId(log.history)
                .snapshotIndex(log.snapshotIndex)
                .voters(log.voters)
                .isDisputed(log.isDisputed ? BooleanType.TRUE : BooleanType.FALSE));
    }

    /**
     * @param end of the frame in its buffer
     * @return null if the frame is too short for its logs
     */
    public static @Nullable LogEnds readFrom(int host, LogEndsReplyDecoder reply, int end) {
        int room = end - reply.limit() - LogEndsReplyDecoder.LogsDecoder.HEADER_SIZE;
        if (room < 0) {
            return null;
        }
        var rows = reply.logs();
        if (rows.actingBlockLength() < LogEndsReplyDecoder.LogsDecoder.sbeBlockLength()
                || (long) rows.count() * rows.actingBlockLength() > room) {
            return null;
        }
        Map<Integer, Log> logs = new HashMap<>();
        for (var row : rows) {
            logs.put(
                    row.groupId(),
                    new Log(
                            row.lastIndex(),
                            row.lastTerm(),
                            row.historyId(),
                            row.snapshotIndex(),
                            row.voters(),
                            row.isDisputedRaw() == BooleanType.TRUE.value()));
        }
        return new LogEnds(host, reply.lastGroupId(), reply.digest(), logs);
    }
}
