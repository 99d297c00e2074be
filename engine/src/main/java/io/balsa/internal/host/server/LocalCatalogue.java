package io.balsa.internal.host.server;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ResultNotice;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.host.catalogue.Place;
import io.balsa.internal.runtime.LoopView;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The shard's own calls to the catalogue. The state that this host has applied may be old, after a restart even older than its replicas. So
 * what erases a replica or adds a member first reads the catalogue linearizably (Rule 66). Shard thread.
 */
final class LocalCatalogue {
    private static final int QUESTIONS_PER_QUERY = 32;

    final CatalogueCalls calls =
            new CatalogueCalls(bytes -> call(CallForms.SUBMIT, bytes), bytes -> call(CallForms.QUERY, bytes));

    private final Shard shard;
    private final ArrayDeque<Question> questions = new ArrayDeque<>();
    /** For the first questions. */
    private @Nullable CompletableFuture<List<Place>> query;

    private long retryAtNs;

    private record Question(int groupId, int host, Consumer<Place> onAnswer) {}

    LocalCatalogue(Shard shard) {
        this.shard = shard;
        retryAtNs = shard.nowNs();
    }

    /** Asks until there is an answer, which is from after this call. */
    void askPlace(int groupId, int host, Consumer<Place> onAnswer) {
        questions.add(new Question(groupId, host, onAnswer));
    }

    /** Once a round. */
    void poll(long nowNs) {
        CompletableFuture<List<Place>> last = query;
        if (last != null && last.isDone()) {
            query = null;
            if (last.isCompletedExceptionally()) {
                retryAtNs = nowNs + shard.groupConfig.heartbeatIntervalNs();
            } else {
                last.join().forEach(place -> questions.remove().onAnswer().accept(place));
            }
        }
        if (query == null && !questions.isEmpty() && nowNs - retryAtNs >= 0) {
            List<Question> first = questions.stream().limit(QUESTIONS_PER_QUERY).toList();
            query = calls.places(
                    first.stream().map(Question::groupId).toList(),
                    first.stream().map(Question::host).toList());
            var _ = query.whenComplete((places, failure) -> shard.post(() -> {}));
        }
    }

    /** By a handler, because the futures of a call are completed on the JDK's scheduler, which the application may keep busy. */
    private CompletableFuture<Outcome> call(int kind, byte[] bytes) {
        LoopView loop = shard.catalogueLoop();
        Answer answer = new Answer();
        if (bytes.length > shard.setup.config().limits().maxCommandLength()) {
            answer.onNotAppended(0, Reason.TOO_LARGE);
        } else if (loop == null
                || !loop.pendingCalls().forms().call(kind, new UnsafeBuffer(bytes), 0, bytes.length, 0, answer)) {
            answer.onNotAppended(0, Reason.BUSY);
        }
        return answer.outcome;
    }

    private final class Answer implements OutcomeHandler {
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            byte[] bytes = new byte[length];
            result.getBytes(offset, bytes);
            complete(new Outcome.Applied(index, 0, bytes));
        }

        @Override
        public void onResultTooLong(long correlationId, long index, long length) {
            complete(new Outcome.Applied(index, 0, ResultNotice.of(index, length)));
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            complete(new Outcome.NotAppended(reason));
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            complete(new Outcome.Unknown(reason));
        }

        private void complete(Outcome value) {
            shard.post(() -> outcome.complete(value));
        }
    }
}
