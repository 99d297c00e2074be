package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.ClassFiles;
import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.schema.Scalar;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds what is encoded in a time that its room bounds, and without running the application's code, which could block, or submit another
 * command. That excludes accessors with logic, and sets and maps that need sorting or may have a comparator. Any other collection or big number
 * may still be of the application's class, which only the value tells.
 */
final class PlainData {
    /** No views or wrappers, because anything may be behind them. */
    private static final Set<Class<?>> JDK_CLASSES = Set.copyOf(List.of(
            BigInteger.class,
            BigDecimal.class,
            ArrayList.class,
            ArrayDeque.class,
            LinkedHashSet.class,
            LinkedHashMap.class,
            List.of().getClass(),
            List.of(0).getClass(),
            Arrays.asList(0, 0).getClass(),
            Collections.emptyList().getClass(),
            Collections.singletonList(0).getClass()));

    /** A number is converted whole before any of it is written. */
    private static final int MAX_NUMBER_BITS = 1024;

    private final Map<DeclaredType, Boolean> known = new HashMap<>();

    /** A value of a plain type holds a collection or number that is not plain. */
    static final class NotPlainException extends RuntimeException {
        private static final long serialVersionUID = 1;

        NotPlainException() {
            super(null, null, false, false);
        }
    }

    private PlainData() {}

    /** The plain ones among a type or its permitted subtypes. Reads class files. */
    static Set<Class<?>> within(Class<?> root) {
        DeclaredType type = DeclaredType.of(root);
        List<DeclaredType> candidates = type.isSealedInterface() ? type.variants() : List.of(type);
        return candidates.stream()
                .filter(new PlainData()::isPlain)
                .map(DeclaredType::raw)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Checks a collection, map or big number, but not its elements. */
    static void require(Object value) {
        if (!JDK_CLASSES.contains(value.getClass())
                || (value instanceof BigInteger number && number.bitLength() > MAX_NUMBER_BITS)) {
            throw new NotPlainException();
        }
    }

    private boolean isPlain(DeclaredType type) {
        // A type that contains itself finds this false.
        Boolean isPlain = known.putIfAbsent(type, false);
        if (isPlain == null) {
            isPlain = examine(type);
            known.put(type, isPlain);
        }
        return isPlain;
    }

    private boolean examine(DeclaredType type) {
        Class<?> raw = type.raw();
        if (raw.isArray() || raw == Optional.class) {
            return isPlain(type.content());
        }
        if (Container.of(raw) instanceof Container container) {
            return !container.kind().isUnordered()
                    && !container.kind().isSorted()
                    && type.arguments().stream().allMatch(this::isPlain);
        }
        if (raw.isRecord()) {
            return type.components().stream().allMatch(component -> isPlain(component.type()))
                    && ClassFiles.hasPlainAccessors(raw);
        }
        if (type.isSealedInterface()) {
            return type.variants().stream().allMatch(this::isPlain);
        }
        return raw.isEnum() || Scalar.of(raw) != null;
    }
}
