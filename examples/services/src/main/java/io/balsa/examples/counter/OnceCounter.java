package io.balsa.examples.counter;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Ignores duplicates. A command is a client id (8 bytes), a sequence number (8) and an amount (1), little-endian. */
final class OnceCounter implements StateMachine {
    static final int LENGTH = 17;
    static final long REFUSED = -1;

    private record LastResult(long number, long value) {}

    private final Map<Long, LastResult> lastResults = new HashMap<>();
    private long value;

    @Override
    public void apply(Command command, ResultWriter result) {
        if (command.length() != LENGTH) {
            result.putLong(REFUSED); // an exception would stop every replica
            return;
        }
        long client = command.buffer().getLong(command.offset(), ByteOrder.LITTLE_ENDIAN);
        long number = command.buffer().getLong(command.offset() + 8, ByteOrder.LITTLE_ENDIAN);
        LastResult latest = lastResults.get(client);
        if (latest == null || number > latest.number()) {
            value += command.buffer().getByte(command.offset() + 16);
            latest = new LastResult(number, value);
            lastResults.put(client, latest);
        }
        result.putLong(latest.value());
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        result.putLong(value);
    }
}
