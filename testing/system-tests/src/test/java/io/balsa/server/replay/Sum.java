package io.balsa.server.replay;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Adds decimal numbers, and answers with the sum. {@code later} adds 1,000 by a timer, and {@code tell} sends the sum to its caller. */
class Sum implements StateMachine {
    volatile long sum;
    private @Nullable Effects effects;

    /** Answers differently from 13 on. */
    static final class OtherResult extends Sum {
        @Override
        long answer() {
            return sum >= 13 ? -sum : sum;
        }
    }

    /** Has another state from 13 on, which no result shows. */
    static final class OtherState extends Sum {
        @Override
        public long stateHash() {
            return sum >= 13 ? -sum : super.stateHash();
        }
    }

    /** Throws on 13. */
    static final class Superstitious extends Sum {
        @Override
        void add(long number) {
            if (number == 13) {
                throw new IllegalStateException("unlucky");
            }
            super.add(number);
        }
    }

    @Override
    public void attach(Effects attached) {
        effects = attached;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        String text = textOf(command);
        switch (text) {
            case "later" -> Objects.requireNonNull(effects).schedule(7, command.clusterTimeMs() + 1);
            case "tell" ->
                Objects.requireNonNull(effects)
                        .send(command.session(), command.buffer(), command.offset(), command.length());
            default -> add(Long.parseLong(text));
        }
        byte[] answer = Long.toString(answer()).getBytes(US_ASCII);
        result.putBytes(answer, 0, answer.length);
    }

    static String textOf(Command command) {
        return command.buffer()
                .getStringWithoutLengthAscii(command.offset(), command.length())
                .strip();
    }

    void add(long number) {
        long next = sum + number;
        sum = next;
    }

    long answer() {
        return sum;
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        add(1000);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        result.putLong(sum);
    }

    @Override
    public long stateHash() {
        return sum + 1;
    }

    @Override
    public StateSnapshot snapshot() {
        byte[] state = ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
        return out -> out.write(state);
    }

    @Override
    public Runnable restore(InputStream snapshot) throws IOException {
        long restored = ByteBuffer.wrap(snapshot.readAllBytes()).getLong();
        return () -> sum = restored;
    }
}
