package io.balsa.examples.counter;

import java.util.function.LongFunction;

final class CounterCommands implements LongFunction<byte[]> {
    @Override
    public byte[] apply(long number) {
        return Counter.PROTOCOL.encodeCommand(new Counter.Add(number));
    }
}
