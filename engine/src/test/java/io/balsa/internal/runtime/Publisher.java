package io.balsa.internal.runtime;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** An {@link Adder} that publishes: adding n makes the events 1 to n, the odd and the even ones in a topic each. */
final class Publisher implements StateMachine {
    static final String ODD = "odd";
    static final String EVEN = "géra\uD83D\uDE00de";
    static final String OTHER = "other";

    BiPredicate<Identity, String> allows = (_, _) -> false;
    /** Added to each event. */
    long error;

    private final UnsafeBuffer event = new UnsafeBuffer(new byte[1 + Long.BYTES]);
    private final StateMachine adder;
    private @Nullable Effects effects;

    Publisher(StateMachine adder) {
        this.adder = adder;
    }

    void publish(String topic, long value) {
        event.putLong(1, value + error, LITTLE_ENDIAN);
        Objects.requireNonNull(effects).publish(topic, event, 1, Long.BYTES);
    }

    @Override
    public void attach(Effects given) {
        effects = given;
        adder.attach(given);
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        adder.apply(command, result);
        long count = command.length() == Long.BYTES ? command.buffer().getLong(command.offset(), LITTLE_ENDIAN) : 0;
        for (long value = 1; value <= count; value++) {
            publish(value % 2 == 0 ? EVEN : ODD, value);
        }
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        adder.onTimer(timer, index, clusterTimeMs);
        publish(OTHER, timer);
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        publish(OTHER, 0);
    }

    @Override
    public boolean allowsTopic(Identity reader, String topic) {
        return allows.test(reader, topic);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        adder.query(query, offset, length, result);
    }

    @Override
    public @Nullable StateSnapshot snapshot() {
        return adder.snapshot();
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        return adder.restore(state);
    }
}
