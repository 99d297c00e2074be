package io.balsa.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.CommandClaim;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.spi.CommandBatch;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** {@link PendingCalls} with commands as text, a clock that the test moves, and the test in the place of the loop. */
final class CallsFixture {
    static final long MS = 1_000_000;
    static final long TIMEOUT_NS = 1000 * MS;

    final Outcomes outcomes = new Outcomes();
    final PendingCalls calls;
    long nowNs = -5 * MS;

    CallsFixture(LimitsConfig.Builder limits) {
        calls = new PendingCalls(limits.build(), () -> nowNs, -3, CallEvents.logged());
    }

    static LimitsConfig.Builder limits() {
        return LimitsConfig.builder()
                .maxCommandLength(256)
                .maxResultLength(256)
                .submitRingBytes(4096)
                .maxPendingCalls(1024)
                .backlogs(LimitsConfig.Backlogs.behind(4096));
    }

    boolean submit(long id, String command) {
        return call(CallForms.SUBMIT, id, command, TIMEOUT_NS);
    }

    boolean call(int kind, long id, String payload, long timeoutNs) {
        byte[] bytes = payload.getBytes(UTF_8);
        return calls.forms().call(kind, new UnsafeBuffer(bytes), 0, bytes.length, timeoutNs, id, outcomes);
    }

    boolean submitAll(int kind, long firstId, List<String> commands) {
        UnsafeBuffer bytes = LengthPrefixed.of(commands);
        return calls.forms().commands(kind).submitAll(bytes, 0, bytes.capacity(), TIMEOUT_NS, firstId, outcomes);
    }

    /** Claims room for a command and writes it; the claim stays open. */
    boolean claim(long id, String command, CommandClaim claim) {
        byte[] bytes = command.getBytes(UTF_8);
        boolean isOpen =
                calls.forms().commands(CallForms.SUBMIT).tryClaim(bytes.length, TIMEOUT_NS, id, outcomes, claim);
        if (isOpen) {
            claim.buffer().putBytes(0, bytes);
        }
        return isOpen;
    }

    List<Request> take() {
        List<Request> taken = new ArrayList<>();
        calls.take(nowNs, taken::add);
        return taken;
    }

    /** Takes requests and answers each call with its own payload. @return the payloads of each request */
    List<List<String>> echo() {
        return take().stream().map(request -> echo(calls, request)).toList();
    }

    static List<String> echo(PendingCalls calls, Request request) {
        List<String> payloads = payloads(request);
        UnsafeBuffer results = LengthPrefixed.of(payloads);
        ResultBlock block = new ResultBlock().prefixed(results, 0, results.capacity(), payloads.size());
        calls.applied(request, block.at(10, 1, false));
        return payloads;
    }

    static List<String> payloads(Request request) {
        if (request.count() == 1) {
            return List.of(request.buffer().getStringWithoutLengthUtf8(request.offset(), request.length()));
        }
        int header = CommandBatch.HEADER_LENGTH;
        return LengthPrefixed.read(request.buffer(), request.offset() + header, request.length() - header);
    }

    static void end(PendingCalls calls, long nowNs) {
        ClosingSteps ending = new ClosingSteps();
        calls.end(ending, nowNs);
        ending.done();
    }

    /** Fills the queue with such commands. @return how many it took */
    int fill(String command) {
        int count = 0;
        while (submit(count, command)) {
            count++;
        }
        return count;
    }
}
