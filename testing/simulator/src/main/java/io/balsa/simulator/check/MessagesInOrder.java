package io.balsa.simulator.check;

import io.balsa.simulator.HeardMessage;
import io.balsa.simulator.Hearer;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * 27: messages to a session are heard in their order, each at most once, and a process that has missed some is told before the next one. A message is known by
 * the entry that has sent it, because two histories count on from the same number.
 */
final class MessagesInOrder extends Checker {
    MessagesInOrder(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onMessage(Hearer hearer, long session, long number) {
        if (hearer.isResuming() && crossesUnnamedFork(hearer.last(), hearer.arriving())) {
            count.exempt();
        } else {
            judge(hearer.toString(), hearer.last(), hearer.arriving(), hearer.hasMissed());
        }
    }

    /** Under an earlier cluster version, a recovery uses the numbers of the lost messages again. */
    private boolean crossesUnnamedFork(HeardMessage last, HeardMessage next) {
        return sendersOf(cluster.histories, last)
                .anyMatch(from -> sendersOf(cluster.histories, next)
                        .anyMatch(to ->
                                !to.shares(from, last.index()) && (from.hasUnnamedFork() || to.hasUnnamedFork())));
    }

    void judge(String process, HeardMessage last, HeardMessage next, boolean hasMissed) {
        count.judge();
        if (sendersOf(cluster.histories, next).noneMatch(history -> mayFollow(history, last, next, hasMissed))) {
            throw cluster.violation(
                    name(),
                    process + " hears " + next + " after " + last + (hasMissed ? "" : ", and no word of a gap"));
        }
    }

    private boolean mayFollow(HistoryRecord history, HeardMessage last, HeardMessage next, boolean hasMissed) {
        if (next.session() != last.session()) {
            return hasMissed || (last.session() == 0 && next.number() == 1);
        }
        return heardOf(cluster.histories, history, last).anyMatch(heard -> {
            if (heard < last.number()) {
                cluster.judgements.reach("a session goes on after a lost message");
            }
            return hasMissed ? next.number() > heard : next.number() == heard + 1;
        });
    }

    /** Whether a process with that last message has heard the newest one of the followed history. */
    static boolean isNewest(HistoryRecords histories, HeardMessage last) {
        TreeMap<Long, Long> sent = histories.followed().messagesTo(last.session());
        return sent.isEmpty()
                || heardOf(histories, histories.followed(), last).anyMatch(heard -> heard == sent.lastKey());
    }

    /** How far a process has come in the messages of one history. There is an answer for each history that can have sent its last message. */
    private static LongStream heardOf(HistoryRecords histories, HistoryRecord history, HeardMessage last) {
        return sendersOf(histories, last).mapToLong(sender -> {
            for (Map.Entry<Long, Long> sent : sender.messagesTo(last.session())
                    .headMap(last.number(), true)
                    .descendingMap()
                    .entrySet()) {
                if (history.shares(sender, sent.getValue())) {
                    return sent.getKey();
                }
            }
            return 0;
        });
    }

    private static Stream<HistoryRecord> sendersOf(HistoryRecords histories, HeardMessage message) {
        return message.histories().stream()
                .map(histories::of)
                .filter(history ->
                        history.messagesTo(message.session()).getOrDefault(message.number(), -1L) == message.index());
    }
}
