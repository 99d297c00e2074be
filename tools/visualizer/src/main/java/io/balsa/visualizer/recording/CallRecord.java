package io.balsa.visualizer.recording;

import io.balsa.api.Outcome;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import java.util.Locale;
import org.agrona.concurrent.UnsafeBuffer;
import tools.jackson.databind.JsonNode;

/** A call of a client, and what the client was told. */
final class CallRecord {
    private CallRecord() {}

    static JsonNode of(Operation operation) {
        return of(operation.id(), operation.nodeId(), asks(operation), state(operation), told(operation));
    }

    /** {@code state}: a word for how it looks; {@code told}: what the client learned. */
    static JsonNode of(long id, int node, String asks, String state, String told) {
        return Json.object()
                .put("id", id)
                .put("node", node)
                .put("asks", asks)
                .put("state", state)
                .put("told", told);
    }

    /** Only the fields that change when it ends. */
    static JsonNode outcomeOf(Operation operation) {
        return Json.object()
                .put("id", operation.id())
                .put("state", state(operation))
                .put("told", told(operation));
    }

    private static String asks(Operation operation) {
        byte[] payload = operation.payload();
        if (operation.kind() == Operation.Kind.QUERY) {
            return "read";
        }
        return Registers.inWords(new UnsafeBuffer(payload), 0, payload.length);
    }

    private static String state(Operation operation) {
        if (operation.isOpen()) {
            return "open";
        }
        return switch (operation.outcome()) {
            case Outcome.Applied applied -> "applied";
            case Outcome.NotAppended refused -> "refused";
            case Outcome.Unknown unknown -> "unknown";
            case null -> "unknown";
        };
    }

    private static String told(Operation operation) {
        return switch (operation.outcome()) {
            case Outcome.Applied applied when operation.kind() == Operation.Kind.QUERY -> valueOf(applied.result());
            case Outcome.Applied applied -> "applied at index " + applied.index();
            case Outcome.NotAppended refused -> "certainly not applied: " + inWords(refused.reason());
            case Outcome.Unknown unknown -> "unknown: " + inWords(unknown.reason());
            case null -> operation.isOpen() ? "" : "the caller is gone";
        };
    }

    static String inWords(Enum<?> reason) {
        return reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String valueOf(byte[] answer) {
        return answer.length == Registers.ANSWER_LENGTH ? "it is " + Registers.value(answer) : "answered";
    }
}
