package io.balsa.simulator.plan;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.simulator.Registers;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * What an offered call asks of the state machine. The call carries it in the number of its register, so it is the same on every member and at a replay.
 * That register is never written, and the linearizability search does not know it.
 *
 * @param costUs its time in the state machine, beyond what {@code slow-apply} and {@code slow-queries} add to every call
 * @param resultBytes the least length of its result
 * @hidden Internal, not part of the API.
 */
public record Work(long costUs, int resultBytes) {
    public static final Work NONE = new Work(0, 0);

    private static final int MARK = 100;
    private static final int FIELD_BITS = 27;
    static final long MOST = (1L << FIELD_BITS) - 1;
    private static final byte[] PADDING = new byte[4096];

    /** A command that carries a number, from 1, and changes nothing, because its comparison fails. */
    public byte[] command(long number, int bytes) {
        return Registers.compareAndSet(key(), -number, 0, Math.max(bytes, Registers.LONG_LENGTH));
    }

    public byte[] query() {
        return Registers.read(key());
    }

    public long costNs() {
        return costUs * 1_000;
    }

    private long key() {
        return ((long) resultBytes << FIELD_BITS | costUs) << Byte.SIZE | MARK;
    }

    static Work of(Command command) {
        return Registers.expectedBy(command) < 0 ? of(Registers.keyOf(command)) : NONE;
    }

    static Work ofQuery(DirectBuffer query, int offset, int length) {
        return length == Long.BYTES ? of(query.getLong(offset, ByteOrder.LITTLE_ENDIAN)) : NONE;
    }

    private static Work of(long key) {
        long fields = key >>> Byte.SIZE;
        return (byte) key == MARK ? new Work(fields & MOST, (int) (fields >>> FIELD_BITS)) : NONE;
    }

    void pad(ResultWriter result) {
        for (int rest = resultBytes - result.length(); rest > 0; rest -= PADDING.length) {
            result.putBytes(PADDING, 0, Math.min(rest, PADDING.length));
        }
    }
}
