package io.balsa.simulator;

import io.balsa.api.Outcome;
import io.balsa.simulator.machine.Event;
import io.balsa.simulator.machine.Message;
import io.balsa.simulator.trace.RollingHash;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Equal for equal runs: over every step, every frame sent, what every call came to, and what can be seen of the nodes that turned. */
final class TraceHash {
    // Beside indexes.
    private static final long GIVEN_UP = -1;
    private static final long NOT_APPENDED = -1L << 8;
    private static final long UNKNOWN = -1L << 16;

    private final RollingHash hash = new RollingHash();

    long value() {
        return hash.value();
    }

    void add(Event event, Step step) {
        hash.add(event.timeNs());
        Node turned = step.turned();
        if (turned != null) {
            hash.add(turned.id());
            hash.add(turned.term());
            hash.add(turned.lastIndex());
            hash.add(turned.commitIndex());
            hash.add(turned.appliedIndex());
            hash.add(turned.votedFor());
            hash.add(turned.appliedStateHash());
        }
        List<Message> sent = step.sent();
        for (int i = 0; i < sent.size(); i++) {
            Message message = sent.get(i);
            hash.add(message.id() << 1 | (message.isLost() ? 1 : 0));
            hash.add(message.frame(), 0, message.length());
        }
        List<Operation> ended = step.ended();
        for (int i = 0; i < ended.size(); i++) {
            add(ended.get(i));
        }
    }

    private void add(Operation operation) {
        hash.add(operation.id());
        switch (operation.outcome()) {
            case null -> hash.add(GIVEN_UP);
            case Outcome.NotAppended(var reason) -> hash.add(NOT_APPENDED + reason.ordinal());
            case Outcome.Unknown(var reason) -> hash.add(UNKNOWN + reason.ordinal());
            case Outcome.Applied applied -> {
                hash.add(applied.index());
                byte[] result = applied.isResultTooLong() ? new byte[0] : applied.result();
                hash.add(new UnsafeBuffer(result), 0, result.length);
            }
        }
    }
}
