package io.balsa.typed.internal.binary;

import java.util.HashMap;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;

/** A value of a sealed interface: the key of its type, and the value. The key selects among the permitted types only. */
final class SealedCoder implements Coder {
    private final String name;
    private final Map<Class<?>, Variant> byClass = new HashMap<>();
    private final Int2ObjectHashMap<Coder> byKey = new Int2ObjectHashMap<>();

    private record Variant(int key, Coder coder) {}

    SealedCoder(Class<?> type) {
        this.name = type.getSimpleName();
    }

    /** Adds a permitted type. A separate step, because it may contain the interface. */
    void permit(Class<?> type, int key, Coder coder) {
        byClass.put(type, new Variant(key, coder));
        byKey.put(key, coder);
    }

    @Override
    public void write(Object value, Output out) {
        Variant variant =
                byClass.get(value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
        if (variant == null) {
            throw new IllegalArgumentException(value.getClass().getName() + " is not a " + name);
        }
        out.enter();
        out.putByte(Tags.VARIANT);
        out.putInt(variant.key);
        variant.coder.write(value, out);
        out.leave();
    }

    @Override
    public Object read(Input in) {
        in.enter();
        in.expect(Tags.VARIANT);
        Coder coder = byKey.get(in.readInt());
        if (coder == null) {
            throw new IllegalArgumentException("the bytes have a type that " + name + " does not permit");
        }
        Object value = coder.read(in);
        in.leave();
        return value;
    }
}
