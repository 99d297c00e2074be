package io.balsa.typed.internal.schema;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The primitive components that one JSON state lacked, and that were read as zero. JSON leaves out a null, so only the writer's schema, which
 * follows the state, can tell an added component from a stored null. Scoped, because the application's wrappers lie between the two.
 */
public final class AbsentPrimitives {
    private static final ScopedValue<AbsentPrimitives> CURRENT = ScopedValue.newInstance();

    private final Map<Class<?>, Set<String>> byRecord = new HashMap<>();

    AbsentPrimitives() {}

    /** Called by the decoder. */
    public static void report(Class<?> record, String component) {
        if (CURRENT.isBound()) {
            CURRENT.get().byRecord.computeIfAbsent(record, _ -> new HashSet<>()).add(component);
        }
    }

    Runnable collect(ScopedValue.CallableOp<Runnable, IOException> decoding) throws IOException {
        return ScopedValue.where(CURRENT, this).call(decoding);
    }

    boolean contains(Class<?> record, String component) {
        return byRecord.getOrDefault(record, Set.of()).contains(component);
    }
}
