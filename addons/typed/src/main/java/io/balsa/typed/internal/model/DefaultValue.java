package io.balsa.typed.internal.model;

import io.balsa.typed.annotation.Default;
import io.balsa.typed.internal.schema.Scalar;
import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The default of a component.
 *
 * @param text as the schema holds it
 * @param factory creates the value, a new one each time if it is mutable
 * @param matcher recognizes the value
 */
public record DefaultValue(String text, Supplier<Object> factory, Predicate<Object> matcher) {
    public Object create() {
        return factory.get();
    }

    public boolean matches(@Nullable Object value) {
        return value != null && matcher.test(value);
    }

    /** Null if the component is required. */
    static @Nullable DefaultValue of(RecordComponent component, Class<?> type) {
        Class<?> owner = component.getDeclaringRecord();
        Default annotation = StoredNames.fieldOf(owner, component.getName()).getAnnotation(Default.class);
        if (annotation == null) {
            return type == Optional.class ? empty(type) : null;
        }
        try {
            return parse(annotation.value(), component.getType());
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "the @Default(\"%s\") of %s.%s is not a value of %s: %s"
                            .formatted(
                                    annotation.value(),
                                    owner.getSimpleName(),
                                    component.getName(),
                                    type.getSimpleName(),
                                    e.getMessage()),
                    e);
        }
    }

    private static DefaultValue parse(String text, Class<?> type) {
        if (type.isEnum()) {
            Enum<?> constant = Arrays.stream((Enum<?>[]) type.getEnumConstants())
                    .filter(each ->
                            each.name().equals(text) || StoredNames.of(each).equals(text))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("name one of its constants"));
            return new DefaultValue(StoredNames.of(constant), () -> constant, constant::equals);
        }
        if (!type.isArray() && Scalar.of(type) instanceof Scalar scalar) {
            Object value = parse(text, scalar);
            return new DefaultValue(value.toString(), () -> value, value::equals);
        }
        DefaultValue empty = empty(type);
        require(text.isEmpty(), "it can only be empty, so give no value");
        return empty;
    }

    private static Object parse(String text, Scalar scalar) {
        String number = text.isEmpty() ? "0" : text;
        return switch (scalar) {
            case BOOLEAN -> {
                require(text.matches("|true|false"), "give true or false");
                yield Boolean.valueOf(text);
            }
            case CHAR -> {
                require(text.length() == 1, "give one character");
                yield text.charAt(0);
            }
            case BYTE -> Byte.valueOf(number);
            case SHORT -> Short.valueOf(number);
            case INT -> Integer.valueOf(number);
            case LONG -> Long.valueOf(number);
            case FLOAT -> Float.valueOf(number);
            case DOUBLE -> Double.valueOf(number);
            case BIG_INTEGER -> new BigInteger(number);
            case BIG_DECIMAL -> new BigDecimal(number);
            case UUID -> UUID.fromString(text);
            case INSTANT -> Instant.parse(text);
            case DURATION -> text.isEmpty() ? Duration.ZERO : Duration.parse(text);
            case LOCAL_DATE -> LocalDate.parse(text);
            case LOCAL_TIME -> LocalTime.parse(text);
            case LOCAL_DATE_TIME -> LocalDateTime.parse(text);
            default -> text;
        };
    }

    private static DefaultValue empty(Class<?> type) {
        if (type == Optional.class) {
            return new DefaultValue("", Optional::empty, Optional.empty()::equals);
        }
        if (type.isArray()) {
            return new DefaultValue(
                    "", () -> Array.newInstance(type.getComponentType(), 0), array -> Array.getLength(array) == 0);
        }
        if (Container.of(type) instanceof Container container) {
            return new DefaultValue(
                    "",
                    container::empty,
                    value -> value instanceof Map<?, ?> map ? map.isEmpty() : ((Collection<?>) value).isEmpty());
        }
        throw new IllegalArgumentException("this type has no default, so declare the component as an Optional");
    }

    private static void require(boolean condition, String advice) {
        if (!condition) {
            throw new IllegalArgumentException(advice);
        }
    }
}
