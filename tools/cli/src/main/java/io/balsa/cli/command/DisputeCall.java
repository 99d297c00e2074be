package io.balsa.cli.command;

import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.StatusProbe;
import io.balsa.internal.divergence.ResolveReply;
import io.balsa.internal.divergence.ResolveReply.Step;
import io.balsa.internal.wire.Decision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The requests of {@code balsa dispute resolve}: checks all members, has the chosen one decide, and waits for the others. */
final class DisputeCall {
    private static final Duration REPEAT = Duration.ofMillis(100);

    private final ClusterConnection connection;
    private final Map<Integer, StatusProbe> probes;
    private final int chosen;
    private final String hint;

    /**
     * @param probes of all members, by their ids
     * @param hint follows the reason of a refusal
     */
    DisputeCall(ClusterConnection connection, Map<Integer, StatusProbe> probes, int chosen, String hint) {
        this.connection = connection;
        this.probes = probes;
        this.chosen = chosen;
        this.hint = hint;
    }

    void run() throws Failure {
        ResolveReply before = check(chosen);
        if (before == null) {
            throw new Failure("nothing was changed: member " + chosen + explainSilence());
        }
        List<Integer> running = new ArrayList<>();
        List<Integer> silent = new ArrayList<>();
        for (int id : probes.keySet()) {
            if (id != chosen) {
                (check(id) == null ? silent : running).add(id);
            }
        }
        Decision decision = decide(before.token());
        connection.print("the state of member " + chosen
                + (decision.equals(before.followed()) ? " was already chosen" : " is chosen"));
        silent.forEach(
                id -> connection.print("member " + id + " does not answer; it fetches that state when it returns"));
        connection.print(
                "an existing backup may hold an overruled state; start a new one once the members have the chosen"
                        + " state");
        awaitState(running, decision);
    }

    private @Nullable ResolveReply check(int id) throws Failure {
        ResolveReply reply = ask(id, ResolveReply.QUERY);
        if (reply != null && reply.step() == Step.REFUSED) {
            throw new Failure("nothing was changed: member " + id + " refuses: " + reply.reason());
        }
        return reply;
    }

    private String explainSilence() {
        Inquiry status = probe(chosen).ask();
        if (status.info() != null) {
            return " ignores the request; see balsa status";
        }
        return status.refusal().isEmpty()
                ? " does not answer; start it, or name another member"
                : ": " + status.refusal();
    }

    private Decision decide(long token) throws Failure {
        long deadlineNs = deadlineNs();
        ResolveReply reply;
        do {
            reply = ask(chosen, token);
            if (reply != null && reply.step() == Step.DONE) {
                return reply.followed();
            }
            if (reply != null && reply.step() == Step.REFUSED) {
                throw new Failure("member " + chosen + " refuses: " + reply.reason() + hint);
            }
        } while (pause(deadlineNs));
        throw new Failure("member " + chosen + " has not confirmed the decision: "
                + (reply == null ? "it no longer answers" : reply.reason()) + ". It is safe to run the command again");
    }

    private void awaitState(List<Integer> waiting, Decision decision) throws Failure {
        long deadlineNs = deadlineNs();
        while (!waiting.isEmpty()) {
            if (!pause(deadlineNs)) {
                throw new Failure("the decision stands, but the members " + waiting
                        + " do not have the state yet. See balsa status and their logs, or run the command"
                        + " again to wait longer");
            }
            for (Integer id : List.copyOf(waiting)) {
                if (follows(id, decision)) {
                    connection.print("member " + id + " has fetched that state");
                    waiting.remove(id);
                    deadlineNs = deadlineNs();
                }
            }
        }
    }

    private boolean follows(int id, Decision decision) throws Failure {
        ResolveReply reply = ask(id, ResolveReply.QUERY);
        if (reply == null || decision.isAfter(reply.followed())) {
            return false;
        }
        if (reply.followed().member() != chosen) {
            throw new Failure("a later command has chosen the state of member "
                    + reply.followed().member());
        }
        return true;
    }

    /** Null if that member does not answer. */
    private @Nullable ResolveReply ask(int id, long token) {
        NodeInfo answer = probe(id).resolveDispute(token).info();
        ResolveReply reply = answer == null ? null : ResolveReply.parse(answer.fields());
        return reply != null && reply.member() == id ? reply : null;
    }

    private StatusProbe probe(int id) {
        return Objects.requireNonNull(probes.get(id));
    }

    private long deadlineNs() {
        return System.nanoTime() + connection.timeout.toNanos();
    }

    /** Returns whether there is time for another request. */
    private static boolean pause(long deadlineNs) {
        LockSupport.parkNanos(REPEAT.toNanos());
        return System.nanoTime() - deadlineNs < 0;
    }
}
