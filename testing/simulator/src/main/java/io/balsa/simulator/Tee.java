package io.balsa.simulator;

import io.balsa.api.ResultWriter;
import io.balsa.internal.wire.Guards;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Keeps a copy of what is written to another writer, or to nobody. */
final class Tee implements ResultWriter {
    private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer(64);
    private @Nullable ResultWriter target;
    private int length;
    private boolean isExcluded;

    /** Starts anew. */
    Tee over(@Nullable ResultWriter writer) {
        target = writer;
        length = 0;
        isExcluded = false;
        return this;
    }

    boolean holdsTheSameAs(Tee other) {
        if (isExcluded || other.isExcluded) {
            return isExcluded == other.isExcluded;
        }
        return Arrays.equals(copy.byteArray(), 0, comparedLength(), other.copy.byteArray(), 0, other.comparedLength());
    }

    private int comparedLength() {
        return Guards.comparedLength(copy, 0, length);
    }

    DirectBuffer bytes() {
        return new UnsafeBuffer(copy.byteArray(), 0, length);
    }

    long checksum() {
        CRC32C crc = new CRC32C();
        crc.update(copy.byteArray(), 0, isExcluded ? 0 : comparedLength());
        return crc.getValue();
    }

    @Override
    public ResultWriter putLong(long value) {
        if (target != null) {
            target.putLong(value);
        }
        copy.putLong(length, value, ByteOrder.LITTLE_ENDIAN);
        length += Long.BYTES;
        return this;
    }

    @Override
    public ResultWriter putByte(byte value) {
        if (target != null) {
            target.putByte(value);
        }
        copy.putByte(length++, value);
        return this;
    }

    @Override
    public ResultWriter putBytes(DirectBuffer source, int offset, int bytes) {
        if (target != null) {
            target.putBytes(source, offset, bytes);
        }
        copy.putBytes(length, source, offset, bytes);
        length += bytes;
        return this;
    }

    @Override
    public ResultWriter putBytes(byte[] source, int offset, int bytes) {
        if (target != null) {
            target.putBytes(source, offset, bytes);
        }
        copy.putBytes(length, source, offset, bytes);
        length += bytes;
        return this;
    }

    @Override
    public void excludeFromComparison() {
        if (target != null) {
            target.excludeFromComparison();
        }
        isExcluded = true;
    }

    @Override
    public boolean discardWritten() {
        length = 0;
        return target == null || target.discardWritten();
    }

    @Override
    public int length() {
        return length;
    }
}
