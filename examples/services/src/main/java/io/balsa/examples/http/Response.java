package io.balsa.examples.http;

import io.balsa.typed.TypedOutcome;
import io.balsa.typed.UndecodableReplyException;
import java.util.function.Function;
import java.util.function.Supplier;

/** An HTTP status and its text. */
record Response(int status, String text) {
    /** Makes a call, and maps every way in which it can end. */
    static <T> Response of(Supplier<TypedOutcome<T>> call, Function<T, Response> onReply) {
        TypedOutcome<T> outcome;
        try {
            outcome = call.get();
        } catch (UndecodableReplyException e) {
            return new Response(502, "applied, but this front cannot read the reply");
        } catch (IllegalArgumentException wrongInput) {
            return new Response(400, String.valueOf(wrongInput.getMessage()));
        }
        return switch (outcome) {
            case TypedOutcome.Applied<T> applied ->
                applied.isResultTooLong()
                        ? new Response(502, "applied, but the reply is too long")
                        : onReply.apply(applied.result());
            case TypedOutcome.Rejected<T> rejected ->
                switch (rejected.kind()) {
                    case MALFORMED -> new Response(400, rejected.message());
                    case REFUSED -> new Response(422, rejected.message());
                    case TOO_EARLY -> new Response(503, rejected.message());
                };
            case TypedOutcome.NotAppended(var reason) ->
                new Response(reason.isTransient() ? 503 : 500, "not applied: " + reason);
            case TypedOutcome.Unknown<T> _ ->
                new Response(504, "the outcome is unknown: repeat the request with the same key");
        };
    }
}
