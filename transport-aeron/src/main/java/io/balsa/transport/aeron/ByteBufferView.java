package io.balsa.transport.aeron;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Exposes the memory of a {@link DirectBuffer} as a {@link ByteBuffer}, which is reused while the memory is the same. Not thread safe. */
final class ByteBufferView {
    private record View(Object memory, ByteBuffer bytes) {}

    /** Weak, because an idle link must not retain a buffer that its owner has released. */
    private WeakReference<@Nullable View> last = new WeakReference<>(null);

    /** @return valid until the next call; null for a buffer that wraps a bare address */
    @Nullable
    ByteBuffer of(DirectBuffer buffer, int offset, int length) {
        byte[] array = buffer.byteArray();
        Object memory = array != null ? array : buffer.byteBuffer();
        if (memory == null) {
            return null;
        }
        View view = last.get();
        if (view == null || view.memory != memory) {
            view = new View(
                    memory,
                    array != null ? ByteBuffer.wrap(array) : buffer.byteBuffer().duplicate());
            last = new WeakReference<>(view);
        }
        int start = buffer.wrapAdjustment() + Objects.checkFromIndexSize(offset, length, buffer.capacity());
        return view.bytes.limit(start + length).position(start);
    }
}
