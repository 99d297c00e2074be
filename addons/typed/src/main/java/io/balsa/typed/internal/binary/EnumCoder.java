package io.balsa.typed.internal.binary;

import org.agrona.collections.Int2ObjectHashMap;

/** An enum constant: the key of its name. */
final class EnumCoder implements Coder {
    private final String name;
    private final int[] keys;
    private final Int2ObjectHashMap<Object> byKey = new Int2ObjectHashMap<>();

    /** @param keys by ordinal */
    EnumCoder(Class<?> type, int[] keys) {
        this.name = type.getSimpleName();
        this.keys = keys;
        Object[] constants = type.getEnumConstants();
        for (int i = 0; i < keys.length; i++) {
            byKey.put(keys[i], constants[i]);
        }
    }

    @Override
    @SuppressWarnings("EnumOrdinal")
    public void write(Object value, Output out) {
        out.putByte(Tags.CONSTANT);
        out.putInt(keys[((Enum<?>) value).ordinal()]);
    }

    @Override
    public Object read(Input in) {
        in.expect(Tags.CONSTANT);
        Object constant = byKey.get(in.readInt());
        if (constant == null) {
            throw new IllegalArgumentException("the bytes have a constant that " + name + " lacks");
        }
        return constant;
    }
}
