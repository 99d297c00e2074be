package io.balsa.internal.client;

import static io.balsa.internal.client.CallsFixture.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Reason;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.ReplyStatus;
import io.balsa.codec.RequestKind;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.SenderFixture.Sent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.agrona.collections.Long2LongHashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Requests under random answers, partial answers, refusals, losses, batch limits and full links. Each call has one outcome, which is true.
 * Commands leave in the order of their calls, and one that may have been applied leaves again only under the same number.
 */
class SenderModelTest {
    private static final int STEPS = 5_000;
    private static final int MAX_PENDING = 256;
    private static final long LONGEST_PAUSE_NS = 64 * MS;
    private static final int[] KINDS = {CallForms.SUBMIT, CallForms.PLAIN, CallForms.QUERY};

    private final SenderFixture link = new SenderFixture(LimitsConfig.builder()
                    .maxCommandLength(40_000)
                    .submitRingBytes(1 << 19)
                    .maxPendingCalls(MAX_PENDING))
            .openSession(SenderFixture.SESSION);
    private final CallsFixture queue = link.queue;
    private final List<Sent> underWay = new ArrayList<>();
    private final Set<Long> tokens = new HashSet<>();
    private final Set<Long> waiting = new HashSet<>();
    private final Set<Long> mayBeApplied = new HashSet<>();
    private final Map<Long, Long> numbers = new HashMap<>();
    private final Long2LongHashMap kinds = new Long2LongHashMap(0);
    private final Map<Long, Long> refusedAtNs = new HashMap<>();
    private final Set<String> kindsOfOutcome = new HashSet<>();
    private final Set<Long> kindsWithLongResults = new HashSet<>();
    private long calls;

    /** The number that continues the chain, as the replicas know it. */
    private long nextNumber;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void eachCallHasOneTrueOutcomeAndCommandsLeaveInOrder(long seed) {
        Random random = new Random(seed);
        for (int step = 0; step < STEPS; step++) {
            queue.nowNs += random.nextInt(4) * MS;
            switch (random.nextInt(10)) {
                case 0, 1 -> call(random);
                case 2, 3, 4 -> send(random);
                case 5, 6, 7, 8 -> answer(random);
                default -> disturb(random);
            }
            checkOutcomes();
        }
        queue.nowNs += CallsFixture.TIMEOUT_NS;
        link.send();
        queue.calls.sweep(queue.nowNs, true);
        checkOutcomes();

        assertThat(waiting).isEmpty();
        assertThat(kindsOfOutcome).containsExactlyInAnyOrder("applied", "not", "unknown");
        assertThat(queue.calls.heldBytes()).isZero();
        assertThat(queue.fill("")).isEqualTo(MAX_PENDING);
    }

    private void checkOutcomes() {
        for (String outcome : queue.outcomes.told) {
            List<String> words = List.of(outcome.split(" ", 3));
            long id = Long.parseLong(words.get(0));
            assertThat(waiting.remove(id)).as("first outcome of %d", id).isTrue();
            kindsOfOutcome.add(words.get(1));
            if (!words.get(1).equals("applied") && kinds.get(id) == CallForms.SUBMIT) {
                // The rest of its chain is void, and waits for a pause.
                refusedAtNs.put(kinds.get(id), queue.nowNs);
            }
            if (words.get(1).equals("applied")) {
                assertThat(id(words.get(2))).isEqualTo(id);
            } else if (words.get(1).equals("not")) {
                assertThat(mayBeApplied.contains(id)).as(outcome).isFalse();
            }
        }
        queue.outcomes.told.clear();
    }

    private static long id(String payload) {
        return Long.parseLong(payload, 0, payload.indexOf(':'), 10);
    }

    /** A payload is long now and then, so that batches and frames are full early. */
    private void call(Random random) {
        int kind = KINDS[random.nextInt(KINDS.length)];
        long timeoutNs = random.nextLong(1, 400) * MS;
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
            int length = random.nextInt(40) == 0 ? random.nextInt(35_000) : random.nextInt(60);
            if (queue.call(kind, calls, calls + ":" + "x".repeat(length), timeoutNs)) {
                kinds.put(calls, kind);
                waiting.add(calls++);
            }
        }
    }

    private void send(Random random) {
        link.room = random.nextInt(4);
        List<Long> commands = new ArrayList<>();
        List<Long> plain = new ArrayList<>();
        for (Sent request : link.send()) {
            assertThat(tokens.add(request.token())).as("a new token").isTrue();
            underWay.add(request);
            if (request.kind() != RequestKind.QUERY) {
                checkRepetition(request);
                (request.session() == SenderFixture.SESSION ? commands : plain).addAll(ids(request));
            }
        }
        assertThat(commands).isSorted();
        assertThat(plain).isSorted();
        checkOutcomes();
        if (link.room > 0) {
            Set<Long> unsent = new HashSet<>(waiting);
            underWay.forEach(request -> ids(request).forEach(unsent::remove));
            unsent.removeIf(id -> isHeldBack(kinds.get((long) id)));
            assertThat(unsent).as("calls that still wait to be sent").isEmpty();
        }
    }

    /** After a refusal, calls wait for a pause, or for the results of others of their kind. Long results, or a new chain, also make them wait for those. */
    private boolean isHeldBack(long kind) {
        long inFlight = underWay.stream()
                .flatMap(request -> ids(request).stream())
                .filter(id -> waiting.contains(id) && kinds.get((long) id) == kind)
                .count();
        Long atNs = refusedAtNs.get(kind);
        return (inFlight > 0 && (atNs != null || kind == CallForms.SUBMIT || kindsWithLongResults.contains(kind)))
                || (atNs != null && queue.nowNs - atNs <= LONGEST_PAUSE_NS);
    }

    private static List<Long> ids(Sent request) {
        return request.payloads().stream().map(SenderModelTest::id).toList();
    }

    private void checkRepetition(Sent request) {
        long number = request.number();
        for (long id : ids(request)) {
            if (request.session() == SenderFixture.SESSION) {
                assertThat(numbers.getOrDefault(id, number)).isEqualTo(number++);
            } else {
                assertThat(mayBeApplied.contains(id))
                        .as("%d may apply twice", id)
                        .isFalse();
            }
        }
    }

    private void answer(Random random) {
        if (underWay.isEmpty()) {
            return;
        }
        Sent request = underWay.remove(random.nextInt(underWay.size()));
        // A batch of the session that was sent again has another token, although its calls still wait.
        boolean isAwaited = request.session() == SenderFixture.SESSION
                ? link.sender.isPending(request.token())
                : waiting.contains(ids(request).getFirst());
        long ignored = link.sender.ignoredReplies();
        switch (random.nextInt(8)) {
            case 0 -> link.refuse(request, ReplyStatus.NOT_APPENDED, Reason.NOT_LEADER);
            case 1 -> refuse(request, random.nextBoolean() ? Reason.BUSY : Reason.TOO_LARGE);
            case 2 -> lose(request);
            default -> apply(request, random);
        }
        assertThat(link.sender.ignoredReplies() == ignored).isEqualTo(isAwaited);
        ignored = link.sender.ignoredReplies();
        link.applied(request, 1, false, request.payloads());
        assertThat(link.sender.ignoredReplies()).as("a second answer").isEqualTo(ignored + 1);
    }

    private void refuse(Sent request, Reason reason) {
        if (reason == Reason.BUSY) {
            refusedAtNs.put(kinds.get((long) ids(request).getFirst()), queue.nowNs);
        }
        link.refuse(request, ReplyStatus.NOT_APPENDED, reason);
    }

    private void lose(Sent request) {
        markInDoubt(request);
        link.refuse(request, ReplyStatus.UNKNOWN, Reason.LEADER_LOST);
    }

    /** @return false if the replicas skip the request, because it does not continue the chain (Rule 60) */
    private boolean markInDoubt(Sent request) {
        long number = request.number();
        if (request.session() == SenderFixture.SESSION
                && numbers.getOrDefault(ids(request).getFirst(), 0L) != number) {
            if (request.order() == CommandOrder.NEXT ? number != nextNumber : number < nextNumber) {
                return false;
            }
            for (long id : ids(request)) {
                assertThat(numbers.put(id, number++)).as("%d applies twice", id).isNull();
            }
            nextNumber = number;
        }
        if (request.kind() != RequestKind.QUERY) {
            mayBeApplied.addAll(ids(request));
        }
        return true;
    }

    private void apply(Sent request, Random random) {
        if (!markInDoubt(request)) {
            link.refuse(request, ReplyStatus.NOT_APPENDED, Reason.OUT_OF_ORDER);
            refusedAtNs.put((long) CallForms.SUBMIT, queue.nowNs);
            return;
        }
        List<String> results = request.payloads();
        if (results.stream().anyMatch(result -> result.length() > 1_000)) {
            kindsWithLongResults.add(kinds.get((long) ids(request).getFirst()));
        }
        for (int from = 0; from < results.size(); ) {
            if (from > 0 && random.nextInt(4) == 0) {
                lose(request);
                return;
            }
            int to = random.nextInt(from, results.size()) + 1;
            link.applied(request, 100 + from, from > 0, results.subList(from, to));
            from = to;
        }
    }

    private void disturb(Random random) {
        if (random.nextInt(20) == 0) {
            underWay.forEach(this::markInDoubt);
            underWay.clear();
            link.loseLink();
            assertThat(link.sender.hasSent()).isFalse();
        }
        if (random.nextInt(5) == 0) {
            link.sender.limitBatches(List.of(0, 100, 1 << 20, 1 << 20).get(random.nextInt(4)));
        }
        queue.calls.sweep(queue.nowNs, true);
    }
}
