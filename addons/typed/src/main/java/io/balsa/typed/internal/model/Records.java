package io.balsa.typed.internal.model;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reflective access to the application's records. */
public final class Records {
    private static final ClassValue<MethodHandle> FACTORIES = new ClassValue<>() {
        @Override
        protected MethodHandle computeValue(Class<?> type) {
            MethodHandle constructor = constructorOf(type);
            return constructor
                    .asType(constructor.type().generic())
                    .asSpreader(Object[].class, constructor.type().parameterCount());
        }
    };

    private Records() {}

    /** {@code (Object)T}. Reads the field where possible, because an accessor may return a copy or a view. */
    public static MethodHandle getterOf(RecordComponent component) {
        try {
            Field field = component.getDeclaringRecord().getDeclaredField(component.getName());
            MethodHandle getter = field.trySetAccessible()
                    ? MethodHandles.lookup().unreflectGetter(field)
                    : MethodHandles.publicLookup().unreflect(component.getAccessor());
            return getter.asType(getter.type().changeParameterType(0, Object.class));
        } catch (ReflectiveOperationException e) {
            throw inaccessible(component.getDeclaringRecord(), e);
        }
    }

    /** The canonical constructor. */
    public static MethodHandle constructorOf(Class<?> type) {
        try {
            Constructor<?> canonical = type.getDeclaredConstructor(Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
            var _ = canonical.trySetAccessible();
            return MethodHandles.lookup().unreflectConstructor(canonical).asFixedArity();
        } catch (ReflectiveOperationException e) {
            throw inaccessible(type, e);
        }
    }

    /** Calls the canonical constructor. */
    public static Object create(Class<?> type, @Nullable Object[] components) {
        try {
            return (Object) FACTORIES.get(type).invokeExact(components);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** A static method that is known to exist. */
    public static MethodHandle method(
            MethodHandles.Lookup lookup, String name, Class<?> result, Class<?>... parameters) {
        try {
            return lookup.findStatic(lookup.lookupClass(), name, MethodType.methodType(result, parameters));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }

    /** What a method handle threw, to be thrown again. */
    public static RuntimeException unchecked(Throwable thrown) {
        if (thrown instanceof Error error) {
            throw error;
        }
        return thrown instanceof RuntimeException e ? e : new IllegalStateException(thrown);
    }

    private static IllegalArgumentException inaccessible(Class<?> type, Exception cause) {
        return new IllegalArgumentException(
                type.getName() + " is not accessible: open its package to io.balsa.typed", cause);
    }
}
