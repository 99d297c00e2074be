package io.balsa.visualizer.recording;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What was done to the cluster, and its outcome, in the fields of a {@link CallRecord}. Only calls have positive numbers. */
final class ActionRecord {
    /** Commands that only set up, wait or print, and those that {@link #onRequest} lists. */
    private static final Pattern UNLISTED = Pattern.compile("(cluster|load|join|run|settle|status|log|members|messages"
            + "|pending|change|add-learner|promote|transfer|readmit)(\\s.*)?");

    /** What a command prints for each call that it makes. */
    private static final Pattern CALL = Pattern.compile("call (\\d+): (.*) through node (\\d+)");

    /** An action of a plan, unlike the sentences that the simulator tells in the same way. */
    private static final Pattern PLANNED = Pattern.compile("([a-z-]+)( \\S+=\\S*)*");

    private static final Set<String> CHANGES = Set.of("add", "remove", "replace");

    private record Request(long id, int node, String what, ClusterCall call) {}

    private final List<Request> requests = new ArrayList<>();
    private final Set<Long> calls = new TreeSet<>();
    private long lastId;

    /** @param printed by the command itself, and not by what happened while it ran */
    void onCommand(Moment moment, String text, List<String> printed) {
        List<Matcher> made =
                printed.stream().map(CALL::matcher).filter(Matcher::matches).toList();
        for (Matcher call : made) {
            long id = Long.parseLong(call.group(1));
            calls.add(id);
            moment.action(CallRecord.of(id, Integer.parseInt(call.group(3)), call.group(2), "open", ""));
        }
        if (made.isEmpty() && !UNLISTED.matcher(text.strip()).matches()) {
            String told = printed.isEmpty() ? "done" : String.join("; ", printed);
            moment.action(CallRecord.of(--lastId, 0, text, "", told));
        }
    }

    /** The simulator tells an action of a plan before it tries it, and never whether it had an effect. */
    void onPlanned(Moment moment, String text) {
        Matcher action = PLANNED.matcher(text);
        if (action.matches()) {
            String told = CHANGES.contains(action.group(1))
                    ? "attempted; a request follows only if the operator can read the members"
                    : "attempted";
            moment.action(CallRecord.of(--lastId, 0, text, "", told));
        }
    }

    void onEnded(Moment moment, Operation operation) {
        if (calls.remove(operation.id())) {
            moment.action(CallRecord.outcomeOf(operation));
        }
    }

    void onRequest(Moment moment, Node node, String what, ClusterCall call) {
        requests.add(new Request(--lastId, node.id(), what, call));
        moment.action(CallRecord.of(lastId, node.id(), what, "open", ""));
    }

    /** Tells the outcomes of the requests that have ended. */
    void look(Moment moment) {
        for (Request request : List.copyOf(requests)) {
            if (!request.call().isOpen()) {
                requests.remove(request);
                switch (request.call().outcome()) {
                    case ClusterOutcome.Done _ -> end(moment, request, "applied", "done");
                    case ClusterOutcome.Refused(var why) -> end(moment, request, "refused", "refused: " + inWords(why));
                    case ClusterOutcome.Unknown(var reason) ->
                        end(moment, request, "unknown", "of unknown outcome: " + CallRecord.inWords(reason));
                }
            }
        }
    }

    private static void end(Moment moment, Request request, String state, String told) {
        moment.action(CallRecord.of(request.id(), request.node(), request.what(), state, told));
        moment.say("the request to " + request.what() + " is " + told);
    }

    /** Those that the page's buttons can cause have a sentence. */
    private static String inWords(ClusterRefusal refusal) {
        return switch (refusal) {
            case CHANGE_UNDER_WAY -> "another change is in progress";
            case OUTDATED -> "the members have changed since it was made";
            case NO_VOTER -> "no voter would be left";
            case UNKNOWN_MEMBER -> "that node is no member";
            case SILENT_MEMBER -> "that node does not answer";
            case NOT_CAUGHT_UP -> "that node did not catch up in time";
            case TRANSFER_UNDER_WAY -> "a transfer of leadership is in progress";
            case NO_SUCCESSOR -> "that node is no voter, or does not answer";
            case NOT_TAKEN_OVER -> "that node did not take over in time";
            case NOT_ASKED -> "it reached no leader";
            case NO_MAJORITY -> "too few members answer to commit it";
            default -> CallRecord.inWords(refusal);
        };
    }
}
