package io.balsa.typed.internal.schema;

import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The supported types that contain no other type. */
public enum Scalar implements Shape {
    BOOLEAN(Boolean.class),
    BYTE(Byte.class),
    SHORT(Short.class),
    INT(Integer.class),
    LONG(Long.class),
    CHAR(Character.class),
    FLOAT(Float.class),
    DOUBLE(Double.class),
    STRING(String.class),
    BYTES(byte[].class),
    BIG_INTEGER(BigInteger.class),
    BIG_DECIMAL(BigDecimal.class),
    UUID(UUID.class),
    INSTANT(Instant.class),
    DURATION(Duration.class),
    LOCAL_DATE(LocalDate.class),
    LOCAL_TIME(LocalTime.class),
    LOCAL_DATE_TIME(LocalDateTime.class);

    private final Class<?> type;

    Scalar(Class<?> type) {
        this.type = type;
    }

    /** Null if the class is not a scalar. */
    public static @Nullable Scalar of(Class<?> type) {
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        return Arrays.stream(values())
                .filter(scalar -> scalar.type == boxed)
                .findFirst()
                .orElse(null);
    }

    /** Whether it can be the key of a map. The natural order of these types is consistent with {@code equals}. */
    public boolean isKey() {
        return switch (this) {
            case STRING, SHORT, INT, LONG, BIG_INTEGER, UUID, INSTANT, LOCAL_DATE -> true;
            default -> false;
        };
    }

    /** Whether every value of this type has the same bytes in the wider type. */
    public boolean widensTo(Shape wider) {
        return (this == SHORT && wider == INT) || ((this == SHORT || this == INT) && wider == LONG);
    }

    /** For a type that can be widened: whether it holds the value. */
    public boolean holds(long value) {
        return this == SHORT ? value == (short) value : value == (int) value;
    }
}
