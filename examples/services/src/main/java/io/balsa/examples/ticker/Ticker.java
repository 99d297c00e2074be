package io.balsa.examples.ticker;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import java.nio.ByteOrder;
import java.util.TreeSet;
import org.agrona.DirectBuffer;

/** An 8-byte command sets the price and publishes it. Any other command subscribes its sender. */
final class Ticker implements StateMachine {
    private final TreeSet<Long> subscribers = new TreeSet<>(); // sessions, in a deterministic order
    private long price;

    @SuppressWarnings("NullAway.Init") // set by attach
    private Effects effects;

    @Override
    public void attach(Effects effects) {
        this.effects = effects;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        if (command.length() == Long.BYTES) {
            price = command.buffer().getLong(command.offset(), ByteOrder.LITTLE_ENDIAN);
            subscribers.removeIf(session -> !effects.send(session, command.buffer(), command.offset(), Long.BYTES));
        } else {
            subscribers.add(command.session());
        }
        result.putLong(price);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        result.putLong(price);
    }
}
