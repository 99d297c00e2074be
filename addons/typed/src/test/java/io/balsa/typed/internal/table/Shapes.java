package io.balsa.typed.internal.table;

import io.balsa.typed.Table;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePVector;

/** Keys and rows of every shape. Each is a function of a number, and favours the values at which an encoding changes. */
public final class Shapes {
    private static final String UNITS = "\0\1\2ab\u007f\u0080\u00ff\u0100\u07ff\u0800\ud7ff\ud83d\ude00\ue000\uffff";

    public enum Side {
        BUY,
        SELL {},
        HOLD
    }

    public record Account(long balance, int transfers) {}

    public record Named(@Nullable String owner, long balance) {}

    record Primitives(boolean flag, byte tiny, short small, char letter, float single, double real) {}

    /** Its constructor does not give it back. */
    record Cents(long amount) {
        Cents {
            amount *= 100;
        }
    }

    record Box<T>(T content) {}

    record Nothing() {}

    record Mixed(
            @Nullable Side side,
            @Nullable BigDecimal price,
            Instant at,
            Optional<String> note,
            @Nullable Named nested,
            List<@Nullable Object> items) {}

    /** Its constructor makes a list mutable. */
    record Copying(List<String> names) {
        Copying {
            names = new ArrayList<>(names);
        }
    }

    record Owned(@Nullable String owner, long id) {}

    record Level(@Nullable Side side, @Nullable BigDecimal price, boolean isHidden, short rank) {}

    record Path(@Nullable Path parent, int number) {}

    record Weighted(int group, double weight) {}

    /** A key that only an application's own codec supports. */
    private static final class Own implements Comparable<Own> {
        private final int number;

        Own(int number) {
            this.number = number;
        }

        @Override
        public int compareTo(Own other) {
            return Integer.compare(other.number, number);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Own own && own.number == number;
        }

        @Override
        public int hashCode() {
            return number;
        }
    }

    /** Different numbers may give the same key. */
    @SuppressWarnings("ImmutableEnumChecker")
    public enum Keys {
        DENSE(number -> (long) number),
        SPARSE(seeded(Shapes::number)),
        INTEGER(number -> number % 7 == 0 ? number * 0x9E3779B9 : number - 100),
        SHORT(number -> (short) (number * 7)),
        BOOLEAN(number -> number % 2 == 0),
        ENUM(number -> Side.values()[number % 3]),
        NAME(number -> "customer-" + number),
        TEXT(seeded(random -> text(random, 12))),
        LONG_TEXT(seeded(random -> "x".repeat(random.nextInt(4) * 83) + text(random, 9))),
        ID(seeded(random -> new UUID(number(random), number(random)))),
        BIG(seeded(Shapes::big)),
        DECIMAL(seeded(Shapes::decimal)),
        INSTANT(seeded(Shapes::instant)),
        DURATION(seeded(random -> Duration.ofSeconds(number(random), random.nextInt(3) * 499_999_999L))),
        DATE(seeded(Shapes::date)),
        TIME(seeded(Shapes::time)),
        DATE_TIME(seeded(random -> LocalDateTime.of(date(random), time(random)))),
        OWNED(seeded(random -> new Owned(orNull(random, text(random, 2)), number(random)))),
        LONG_OWNED(seeded(random -> new Owned("y".repeat(240 + random.nextInt(20)), number(random)))),
        LEVEL(seeded(random -> new Level(
                orNull(random, Side.values()[random.nextInt(3)]),
                orNull(random, decimal(random)),
                random.nextBoolean(),
                (short) random.nextInt(-2, 2)))),
        PATH(seeded(Shapes::path)),
        GENERIC(number -> new Box<>("k" + number)),
        CHANGED(Cents::new),
        FLOATING(seeded(random -> new Weighted(random.nextInt(-9, 9), random.nextGaussian()))),
        OWN(Own::new);

        private final IntFunction<Object> keys;

        Keys(IntFunction<Object> keys) {
            this.keys = keys;
        }

        public Object of(int number) {
            return keys.apply(number);
        }
    }

    public enum Rows {
        PACKED,
        /** They grow and shrink across the size limit. */
        NAMED,
        ANY;

        public @Nullable Object next(SplittableRandom random) {
            return switch (this) {
                case PACKED -> random.nextInt(300) == 0 ? any(random) : new Account(number(random), random.nextInt());
                case NAMED -> named(random);
                case ANY -> any(random);
            };
        }
    }

    private Shapes() {}

    /** A table that holds its rows as bytes from the first one on, as a large one does. */
    public static <K, V> Table<K, V> flatTable() {
        return asLarge(new Table<>());
    }

    /** Makes a table of any size write its rows as bytes, and take hints. */
    public static <K, V> Table<K, V> asLarge(Table<K, V> table) {
        Tables.treeOf(table).smallSize = 0;
        return table;
    }

    private static @Nullable Object any(SplittableRandom random) {
        return switch (random.nextInt(12)) {
            case 0 -> null;
            case 1 -> new Primitives(true, (byte) -1, (short) -2, '\uffff', -0f, random.nextGaussian());
            case 2 -> new Cents(random.nextInt(9));
            case 3 -> Keys.values()[random.nextInt(Keys.OWNED.ordinal())].of(random.nextInt(1000));
            case 4 -> List.of('c', (byte) -3, 0.1f, Double.NaN, new Nothing()).get(random.nextInt(5));
            case 5 -> Optional.ofNullable(any(random));
            case 6 -> new Box<>(new Account(number(random), 1));
            case 7 -> new Copying(List.of(text(random, 100), text(random, 40)));
            case 8 -> TreePVector.singleton(number(random));
            case 9 -> named(random);
            default ->
                new Mixed(
                        orNull(random, Side.SELL),
                        orNull(random, decimal(random)),
                        instant(random),
                        Optional.ofNullable(orNull(random, text(random, 5))),
                        orNull(random, named(random)),
                        random.nextBoolean() ? List.of() : Arrays.asList(any(random), number(random)));
        };
    }

    private static Named named(SplittableRandom random) {
        String name = switch (random.nextInt(6)) {
            case 0 -> "n".repeat(random.nextInt(235, 260));
            case 1 -> text(random, 20);
            default -> "owner " + random.nextInt(2000);
        };
        return new Named(orNull(random, name), number(random));
    }

    private static IntFunction<Object> seeded(Function<SplittableRandom, Object> key) {
        return number -> key.apply(new SplittableRandom(number));
    }

    private static <T> @Nullable T orNull(SplittableRandom random, T value) {
        return random.nextInt(10) == 0 ? null : value;
    }

    private static long number(SplittableRandom random) {
        return switch (random.nextInt(8)) {
            case 0 -> Long.MIN_VALUE + random.nextInt(3);
            case 1 -> Long.MAX_VALUE - random.nextInt(3);
            case 2 -> random.nextLong();
            default -> random.nextLong() >> random.nextInt(64);
        };
    }

    private static String text(SplittableRandom random, int longest) {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(longest + 1); left > 0; left--) {
            text.append(UNITS.charAt(random.nextInt(UNITS.length())));
        }
        return text.toString();
    }

    private static BigInteger big(SplittableRandom random) {
        int shift = random.nextInt(20) == 0 ? 2000 + random.nextInt(20) : random.nextInt(2) * random.nextInt(70);
        return BigInteger.valueOf(number(random)).shiftLeft(shift).add(BigInteger.valueOf(random.nextInt(3)));
    }

    /** Many are equal but for their scale. */
    private static BigDecimal decimal(SplittableRandom random) {
        BigDecimal number = switch (random.nextInt(4)) {
            case 0 -> new BigDecimal(big(random), random.nextInt(-3, 4));
            case 1 -> BigDecimal.valueOf(number(random), random.nextInt(3) * random.nextInt(-999_999_999, 999_999_999));
            default -> BigDecimal.valueOf(random.nextInt(-300, 300), random.nextInt(-2, 3));
        };
        return number.setScale(number.scale() + random.nextInt(3) * random.nextInt(12));
    }

    private static Instant instant(SplittableRandom random) {
        return Instant.ofEpochSecond(number(random) >> 10, random.nextInt(3) * 499_999_999L);
    }

    private static LocalDate date(SplittableRandom random) {
        return LocalDate.ofEpochDay(number(random) >> 26);
    }

    private static LocalTime time(SplittableRandom random) {
        return LocalTime.ofNanoOfDay(random.nextLong(86_400_000_000_000L));
    }

    private static Path path(SplittableRandom random) {
        Path path = new Path(null, random.nextInt(3));
        for (int left = random.nextInt(20) == 0 ? random.nextInt(45, 55) : random.nextInt(8); left > 0; left--) {
            path = new Path(path, random.nextInt(-1, 2));
        }
        return path;
    }
}
