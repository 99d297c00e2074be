package io.balsa.typed.internal.json;

import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.StoredNames;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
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

    /** Written in the place of such a map in a reply. */
    private static final String NULL_KEY = "a map has a null key, which JSON cannot hold";

    private final boolean isState;
    private final boolean isReply;

    /**
     * @param isState whether to refuse what a snapshot would not restore, such as a comparator
     * @param isReply whether a null key fails the reader instead of the writer, which is a replica
     */
    public StableOrder(boolean isState, boolean isReply) {
        this.isReply = isReply;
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

    /** Makes a reader report why a map was not written. */
    public static final class NullKeys extends DeserializationProblemHandler {
        @Override
        public Object handleUnexpectedToken(
                DeserializationContext context, JavaType type, JsonToken token, JsonParser parser, String problem) {
            return token == JsonToken.VALUE_STRING && NULL_KEY.equals(parser.getString())
                    ? context.reportInputMismatch(type, NULL_KEY)
                    : NOT_HANDLED;
        }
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
            if (isReply
                    && value instanceof Map<?, ?> map
                    && map.keySet().stream().anyMatch(Objects::isNull)) {
                out.writeString(NULL_KEY);
                return;
            }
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
