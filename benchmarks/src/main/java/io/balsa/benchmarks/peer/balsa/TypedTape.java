package io.balsa.benchmarks.peer.balsa;

import io.balsa.api.Command;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.Tape;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/** The benchmark's state machine in the typed layer, with the binary codec. It answers each command's token. */
final class TypedTape extends TypedStateMachine<TypedTape.Append, String, Long, TypedTape.Progress> {
    static final Protocol<Append, String, Long> PROTOCOL = Protocol.binary(Append.class, String.class, Long.class);

    private final transient Tape tape;

    /** The newest commands. Like the open orders of a book, they survive young collections and then become garbage. */
    private final transient Append[] retained;

    @SuppressWarnings("ArrayRecordComponent")
    record Append(long token, byte[] rest) {}

    record Progress(long applied, long hash) {}

    /** @param tape shows the state to other threads */
    TypedTape(Tape tape, Spec spec) {
        super(PROTOCOL, Progress.class, new Progress(0, 0));
        this.tape = tape;
        this.retained = new Append[Math.toIntExact(spec.stateBytes() / spec.payload())];
    }

    /** Converts the generator's bytes. */
    static Append command(DirectBuffer bytes) {
        byte[] rest = new byte[bytes.capacity() - Long.BYTES];
        bytes.getBytes(Long.BYTES, rest);
        return new Append(bytes.getLong(0, ByteOrder.LITTLE_ENDIAN), rest);
    }

    @Override
    protected Long apply(Append append, Command entry) {
        if (retained.length > 0) {
            retained[(int) (state.applied % retained.length)] = append;
        }
        state = new Progress(state.applied + 1, Tape.fold(state.hash, append.token));
        tape.rewind(state.applied, state.hash);
        return append.token;
    }

    @Override
    protected Long query(String query) {
        return state.applied;
    }
}
