package io.balsa.typed.internal.binary;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;

/** An array of anything but bytes: a list of its elements. */
record ArrayCoder(Class<?> elementType, Coder element, MethodHandle getter, MethodHandle setter) implements Coder {
    private static final int INITIAL_LENGTH = 16;

    static ArrayCoder of(Class<?> type, Coder element) {
        return new ArrayCoder(
                type.getComponentType(),
                element,
                MethodHandles.arrayElementGetter(type)
                        .asType(MethodType.methodType(Object.class, Object.class, int.class)),
                MethodHandles.arrayElementSetter(type)
                        .asType(MethodType.methodType(void.class, Object.class, int.class, Object.class)));
    }

    @Override
    public void write(Object array, Output out) {
        int length = Array.getLength(array);
        out.enter();
        out.putHead(Tags.LIST, length);
        try {
            for (int i = 0; i < length; i++) {
                element.writeNullable((Object) getter.invokeExact(array, i), out);
            }
        } catch (Throwable e) {
            throw RecordCoder.unchecked(e);
        }
        out.leave();
    }

    /** The array grows as elements arrive, because nested arrays could each claim all remaining bytes. */
    @Override
    public Object read(Input in) {
        in.enter();
        int length = in.readLength(Tags.LIST);
        Object array = Array.newInstance(elementType, Math.min(length, INITIAL_LENGTH));
        try {
            for (int i = 0; i < length; i++) {
                if (i == Array.getLength(array)) {
                    Object longer = Array.newInstance(elementType, (int) Math.min(length, 2L * i));
                    System.arraycopy(array, 0, longer, 0, i);
                    array = longer;
                }
                Object next = element.readNullable(in);
                Input.require(
                        next != null || !elementType.isPrimitive(), "an array of primitives cannot hold a stored null");
                setter.invokeExact(array, i, next);
            }
        } catch (Throwable e) {
            throw RecordCoder.unchecked(e);
        }
        in.leave();
        return array;
    }
}
