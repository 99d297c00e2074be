package io.balsa.typed.internal.model;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ClassValue} for values of Balsa's own classes. A plain one stores its value in the class, so a value for {@code Long} would keep Balsa's
 * class loader alive for good, and with it a stopped deployment.
 */
public abstract class ClassCache<T> extends ClassValue<T> {
    private static final @Nullable ClassLoader OWN = ClassCache.class.getClassLoader();

    private final Map<Class<?>, T> ofParents = new ConcurrentHashMap<>();

    @Override
    public final T get(Class<?> type) {
        if (!outlivesBalsa(type.getClassLoader())) {
            return super.get(type);
        }
        T value = ofParents.get(type);
        if (value == null) {
            // Not computeIfAbsent, because a value may need those of other classes.
            value = computeValue(type);
            value = Objects.requireNonNullElse(ofParents.putIfAbsent(type, value), value);
        }
        return value;
    }

    private static boolean outlivesBalsa(@Nullable ClassLoader loader) {
        for (ClassLoader child = OWN; loader != null && loader != OWN && child != null; child = child.getParent()) {
            if (child.getParent() == loader) {
                return true;
            }
        }
        return loader == null;
    }
}
