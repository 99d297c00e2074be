package io.balsa.internal.request;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request about the cluster: who waits for it, and its answer once there is one. Loop thread. */
final class TrackedRequest {
    private final Requester requester = new Requester();

    private @Nullable Consumer<Requester> answer;

    TrackedRequest(Requester from) {
        requester.set(from.kind, from.source, from.correlationId);
    }

    /** @param given sends the answer to a requester, now and whenever the request comes again */
    void answer(Consumer<Requester> given) {
        answer = given;
        given.accept(requester);
    }

    /** The same request came again, perhaps over another link. */
    void onRepeated(Requester from) {
        requester.set(from.kind, from.source, from.correlationId);
        if (answer != null) {
            answer.accept(requester);
        }
    }
}
