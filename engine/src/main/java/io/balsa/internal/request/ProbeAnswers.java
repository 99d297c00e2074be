package io.balsa.internal.request;

import io.balsa.internal.statemachine.ResultBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;

/**
 * The leader's side of {@link io.balsa.internal.client.lane.Sender#probe}: a probe is answered once all commands and queries that came before it are. Probes are
 * rare, so they allocate. Loop thread.
 */
public final class ProbeAnswers {
    private final ArrayDeque<Probe> waiting = new ArrayDeque<>(0);
    /** Each has one probe waiting, which bounds the queue. */
    private final Set<Sender> senders = new HashSet<>();

    private final Requester requester = new Requester();
    private final ResultBuffer nothing = new ResultBuffer(0);
    private final LoopContext context;
    private final Queries queries;
    private final Answers answers;

    private record Sender(int kind, long source) {}

    private record Probe(Sender sender, long correlationId, long term, long lastIndex, long readsEnd) {}

    public ProbeAnswers(LoopContext context, Queries queries, Answers answers) {
        this.context = context;
        this.queries = queries;
        this.answers = answers;
    }

    /** Only a leader answers: the sender recovers from a change of leader by itself. */
    void take(Requester from) {
        Sender sender = new Sender(from.kind, from.source);
        if (context.isLeader() && senders.add(sender)) {
            waiting.add(new Probe(
                    sender,
                    from.correlationId,
                    context.raft().term(),
                    context.raft().lastIndex(),
                    queries.end()));
        }
    }

    /** Once a turn, after commands and queries were answered. */
    public void poll(long appliedIndex) {
        while (!waiting.isEmpty()) {
            Probe probe = waiting.getFirst();
            if (context.isLeader() && probe.term() == context.raft().term()) {
                if (appliedIndex < probe.lastIndex() || !queries.areServedBefore(probe.readsEnd())) {
                    return;
                }
                requester.set(probe.sender().kind(), probe.sender().source(), probe.correlationId());
                answers.applied(requester, appliedIndex, probe.term(), nothing);
            }
            waiting.removeFirst();
            senders.remove(probe.sender());
        }
    }
}
