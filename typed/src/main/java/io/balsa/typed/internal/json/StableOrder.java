package io.balsa.typed.internal.json;

import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.StoredNames;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.DelegatingSerializer;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/**
 * Sorts sets and maps that have no order of their own before they are written. {@code Set.of} and {@code HashMap} iterate differently in
 * each JVM, and replicas must write the same bytes.
 */
public final class StableOrder extends ValueSerializerModifier {
    private static final long serialVersionUID = 1;

    private final boolean isState;

    /** @param isState whether to refuse what a snapshot would not restore, such as a comparator */
    public StableOrder(boolean isState) {
        this.isState = isState;
    }

    @Override
    public ValueSerializer<?> modifyCollectionSerializer(
            SerializationConfig config, CollectionType type, BeanDescription.Supplier bean, ValueSerializer<?> plain) {
        return type.isTypeOrSubTypeOf(Set.class) ? new Sorting(plain) : plain;
    }

    @Override
    public ValueSerializer<?> modifyMapSerializer(
            SerializationConfig config, MapType type, BeanDescription.Supplier bean, ValueSerializer<?> plain) {
        return TableArrays.isArray(type) ? new TableArrays.Writer(type) : new Sorting(plain);
    }

    private final class Sorting extends DelegatingSerializer {
        Sorting(ValueSerializer<?> plain) {
            super(plain);
        }

        @Override
        protected ValueSerializer<Object> newDelegatingInstance(ValueSerializer<?> plain) {
            return new Sorting(plain);
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            if (isState && value instanceof Map<?, ?> map) {
                // A snapshot that fails is better than one that cannot be restored.
                for (Object key : map.keySet()) {
                    if (key instanceof String text) {
                        Surrogates.requirePaired(text);
                    }
                }
            }
            super.serialize(inStableOrder(value, context), out, context);
        }
    }

    private Object inStableOrder(Object value, SerializationContext context) {
        return switch (value) {
            case SortedSet<?> _, SortedMap<?, ?> _ -> inNaturalOrder(value);
            case SequencedSet<?> _, SequencedMap<?, ?> _, EnumSet<?> _ -> value;
            case Map<?, ?> map -> new TreeMap<>(map); // every supported key is Comparable
            default -> byEncoding((Set<?>) value, context);
        };
    }

    private Object inNaturalOrder(Object sorted) {
        if (isState) {
            Container.requireNoComparator(sorted);
        }
        return sorted;
    }

    private static Set<@Nullable Object> byEncoding(Set<?> set, SerializationContext context) {
        record Element(String text, @Nullable Object value) {}
        Set<@Nullable Object> sorted = new LinkedHashSet<>();
        set.stream()
                .map(value -> new Element(textOf(value, context), value))
                .sorted(Comparator.comparing(Element::text))
                .forEachOrdered(element -> sorted.add(element.value()));
        return sorted;
    }

    private static String textOf(@Nullable Object value, SerializationContext context) {
        return value == null ? "" : variantOf(value) + context.valueToTree(value);
    }

    /** Two variants of a sealed interface can have the same components. */
    private static String variantOf(Object value) {
        Class<?> type = value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
        return type.isRecord() || type.isEnum() ? StoredNames.of(type) : "";
    }
}
