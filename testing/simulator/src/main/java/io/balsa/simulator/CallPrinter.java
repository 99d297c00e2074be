package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.api.StateMachine;
import io.balsa.api.TypeInspector;
import io.balsa.internal.replay.Comparison;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Prints calls, messages and events with the types of the first release that can decode them. Otherwise it prints ASCII as it is, and other bytes
 * in hexadecimal.
 *
 * @hidden Internal, not part of the API.
 */
public final class CallPrinter implements Comparison.Printer {
    private final List<TypeInspector> types;

    public CallPrinter(List<StateMachine> releases) {
        types = releases.stream()
                .map(StateMachine::typeInspector)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Whether any release is a typed state machine. */
    public boolean hasTypes() {
        return !types.isEmpty();
    }

    /** One line with a call and its outcome, which is null if it has none. */
    public String call(boolean isCommand, byte[] payload, @Nullable Outcome outcome) {
        String request = isCommand
                ? print(payload, TypeInspector::printCommand)
                : "the query " + print(payload, TypeInspector::printQuery);
        if (outcome instanceof Outcome.Applied applied) {
            String result = applied.isResultTooLong()
                    ? "a result that is too long"
                    : print(applied.result(), TypeInspector::printResult);
            return request + " at index " + applied.index() + " returns " + result;
        }
        return request + (outcome == null ? " has no outcome" : " ends as " + outcome);
    }

    String query(DirectBuffer buffer, int offset, int length) {
        return print(copy(buffer, offset, length), TypeInspector::printQuery);
    }

    @Override
    public String command(Command command) {
        return print(copy(command.buffer(), command.offset(), command.length()), TypeInspector::printCommand);
    }

    @Override
    public String result(DirectBuffer result) {
        return print(copy(result, 0, result.capacity()), TypeInspector::printResult);
    }

    @Override
    public String message(DirectBuffer message) {
        return print(copy(message, 0, message.capacity()), TypeInspector::printMessage);
    }

    @Override
    public String event(CommandFeed.Event event) {
        return event.topic() + " "
                + print(copy(event.buffer(), event.offset(), event.length()), TypeInspector::printEvent);
    }

    private static byte[] copy(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }

    private String print(byte[] bytes, BiFunction<TypeInspector, byte[], @Nullable String> decoding) {
        for (TypeInspector release : types) {
            if (decoding.apply(release, bytes) instanceof String text) {
                return text;
            }
        }
        StringBuilder text = new StringBuilder();
        for (byte next : bytes) {
            text.append(
                    next >= ' ' && next <= '~'
                            ? Character.toString(next)
                            : "\\x" + HexFormat.of().toHexDigits(next));
        }
        return text.toString();
    }
}
