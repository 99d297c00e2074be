package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.schema.Scalar;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** A type that contains every supported type, and seeded values of it. */
final class Samples {
    enum Color {
        RED,
        @Alias("GREEN")
        LIME {},
        BLUE
    }

    sealed interface Sample {}

    enum Nothing implements Sample {
        NONE
    }

    record Numbers(
            boolean flag, byte tiny, short small, int medium, long large, char letter, float single, Double twice)
            implements Sample {}

    record Big(BigInteger integer, BigDecimal decimal, UUID id) implements Sample {}

    record Times(Instant at, Duration span, LocalDate date, LocalTime time, LocalDateTime both) implements Sample {}

    @SuppressWarnings("ArrayRecordComponent")
    record Sequences(byte[] bytes, long[] longs, String[][] texts, Deque<Color> queue) {}

    record Nested(List<Sample> list, Optional<Sample> next, Either<Color> either) implements Sample {}

    record Ordered(
            TreeMap<String, Sample> sorted,
            SortedSet<Long> ids,
            LinkedHashMap<Color, Integer> linked,
            SequencedSet<String> names)
            implements Sample {}

    record Persistent(TreePMap<Long, Sample> map, PSortedSet<String> set, TreePVector<Color> vector)
            implements Sample {}

    @Alias("Former")
    record Evolved(
            @Alias("old") String name,
            @Default("1") int count,
            @Default("LIME") Color color,
            @Default List<Long> ids) implements Sample {}

    sealed interface Either<T> {}

    record One<V>(V value) implements Either<V> {}

    record Many<V>(List<? extends V> values) implements Either<V> {}

    record Unordered(Set<Sample> samples, Set<String> names, Map<Color, Set<Long>> byColor, Map<UUID, Boolean> byId) {}

    private final Random random;
    private final Map<DeclaredType, List<DeclaredType>> members = new HashMap<>();

    Samples(long seed) {
        this.random = new Random(seed);
    }

    <T> T next(Class<T> type) {
        return type.cast(next(DeclaredType.of(type), 3));
    }

    /** Changes, inserts, removes or swaps a few bytes, or cuts off the end. */
    byte[] mutate(byte[] original) {
        List<Byte> bytes = new ArrayList<>();
        for (byte each : original) {
            bytes.add(each);
        }
        for (int left = 1 + random.nextInt(2); left > 0 && !bytes.isEmpty(); left--) {
            int at = random.nextInt(bytes.size());
            switch (random.nextInt(8)) {
                case 0 -> bytes.add(at, (byte) random.nextInt());
                case 1 -> bytes.remove(at);
                case 2 -> bytes.subList(at, bytes.size()).clear();
                case 3 -> Collections.swap(bytes, at, random.nextInt(bytes.size()));
                case 4 -> bytes.set(at, (byte) random.nextInt(-1, 2));
                default -> bytes.set(at, (byte) (bytes.get(at) ^ (1 << random.nextInt(8))));
            }
        }
        ByteBuffer mutated = ByteBuffer.allocate(bytes.size());
        bytes.forEach(mutated::put);
        return mutated.array();
    }

    private Object next(DeclaredType type, int maxSize) {
        Class<?> raw = type.raw();
        if (Scalar.of(raw) instanceof Scalar scalar) {
            return scalar(scalar);
        } else if (raw.isEnum()) {
            return pick(List.of(raw.getEnumConstants()));
        } else if (type.isSealedInterface()) {
            return next(pick(members.computeIfAbsent(type, DeclaredType::variants)), maxSize);
        } else if (!raw.isRecord()) {
            return container(type, maxSize);
        }
        var components = members.computeIfAbsent(
                type,
                _ -> type.components().stream()
                        .map(DeclaredType.Component::type)
                        .toList());
        try {
            return raw.getDeclaredConstructors()[0].newInstance(
                    components.stream().map(each -> next(each, maxSize)).toArray());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(raw.getName(), e);
        }
    }

    private Object container(DeclaredType type, int maxSize) {
        int size = random.nextInt(type.raw() == long[].class ? 40 : maxSize + 1);
        List<Object> items = Stream.generate(() -> next(type.content(), maxSize - 1))
                .limit(size)
                .toList();
        if (type.raw().isArray()) {
            Object array = Array.newInstance(type.content().raw(), size);
            IntStream.range(0, size).forEach(i -> Array.set(array, i, items.get(i)));
            return array;
        }
        Container container = Container.of(type.raw());
        if (container == null) {
            return items.stream().findFirst();
        }
        if (container.kind().isMap()) {
            var map = container.newMap();
            items.forEach(item -> map.put(next(type.arguments().getFirst(), 0), item));
            return container.finish(map);
        }
        var collection = container.newCollection();
        collection.addAll(items);
        return container.finish(collection);
    }

    private Object scalar(Scalar scalar) {
        long number = random.nextInt(4) == 0
                ? pick(List.of(0L, 1L, 23L, 24L, -25L, 256L, Long.MIN_VALUE, Long.MAX_VALUE))
                : random.nextLong() >> random.nextInt(64);
        return switch (scalar) {
            case BOOLEAN -> random.nextBoolean();
            case BYTE -> (byte) number;
            case SHORT -> (short) number;
            case INT -> (int) number;
            case LONG -> number;
            case CHAR -> (char) random.nextInt(Character.MIN_SURROGATE);
            case FLOAT -> Float.intBitsToFloat((int) number);
            case DOUBLE -> Double.longBitsToDouble(number);
            case STRING -> text();
            case BYTES -> text().getBytes(UTF_8);
            case BIG_INTEGER -> BigInteger.valueOf(number).pow(random.nextInt(4));
            case BIG_DECIMAL -> BigDecimal.valueOf(number, random.nextInt(-1000, 1001));
            case UUID -> new UUID(number, random.nextLong());
            case INSTANT -> Instant.ofEpochSecond(number >> 10, random.nextInt());
            case DURATION -> Duration.ofNanos(number);
            case LOCAL_DATE -> LocalDate.ofEpochDay((int) number);
            case LOCAL_TIME -> LocalTime.MIN.plusNanos(number);
            case LOCAL_DATE_TIME -> LocalDate.EPOCH.atStartOfDay().plusNanos(number);
        };
    }

    private String text() {
        List<String> parts = List.of(
                "a",
                "b",
                "\"\\",
                "\0",
                "é",
                "€",
                Character.toString(0xFFFD),
                Character.toString(0x1F600),
                "a longer piece of plain text");
        return Stream.generate(() -> pick(parts)).limit(random.nextInt(4)).collect(Collectors.joining());
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
