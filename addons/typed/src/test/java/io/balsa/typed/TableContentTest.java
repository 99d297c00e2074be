package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.internal.table.Shapes;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/** A table copies byte arrays, so it must compare them by their content. */
@SuppressWarnings("ArrayRecordComponent")
class TableContentTest {
    record File(String name, byte[] content) {}

    record Folder(List<File> files, Optional<byte[]> icon) {}

    record Caseless(String name) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Caseless(String text) && name.equalsIgnoreCase(text);
        }

        @Override
        public int hashCode() {
            return name.length();
        }
    }

    record Labelled(Caseless label, byte[] content) {}

    /** Reflection cannot tell this {@code equals} from a generated one. */
    record Named(String name, byte[] content) {
        @Override
        public final boolean equals(Object other) {
            return other instanceof Named named && name.equalsIgnoreCase(named.name);
        }

        @Override
        public final int hashCode() {
            return name.length();
        }
    }

    /** A class without a location, as from an AOT cache or under the source launcher. */
    private static Constructor<?> withoutClassFile(Class<?> type) throws Exception {
        byte[] code;
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            code = Objects.requireNonNull(in).readAllBytes();
        }
        Constructor<?> row = new ClassLoader() {
            final Class<?> copy = defineClass(type.getName(), code, 0, code.length);
        }.copy.getDeclaredConstructors()[0];
        row.setAccessible(true);
        return row;
    }

    @ParameterizedTest
    @ValueSource(classes = {File.class, Named.class})
    void noResultDependsOnTheClassFile(Class<?> type) throws Exception {
        // The results of 0.9.0 with the class file, which a replay of its log must compute too.
        List<Object> expected = type == File.class
                ? List.of(true, false, false, 1 ^ (31 * 97 + 32), false, true)
                : List.of(true, true, true, 0, true, true);

        assertThat(resultsWith(type.getDeclaredConstructor(String.class, byte[].class)))
                .isEqualTo(expected);
        assertThat(resultsWith(withoutClassFile(type))).isEqualTo(expected);
    }

    /** Its generated {@code equals} needs several stack frames for each component of each level. */
    record Link(
            Optional<Link> next,
            long a,
            long b,
            long c,
            long d,
            long e,
            long f,
            long g,
            long h,
            long i,
            long j,
            long k,
            long l,
            long m,
            long n,
            long o,
            long p,
            long q,
            long r,
            long s,
            long t,
            long u,
            long v,
            long w,
            long x) {}

    @Test
    void deepRowsWithoutAClassFileAreComparedOnASmallStack() throws Exception {
        Constructor<?> link = withoutClassFile(Link.class);
        Table<Long, Object> table = new Table<>(Map.of(1L, chain(link, 0)));
        FutureTask<List<Boolean>> found = new FutureTask<>(
                () -> List.of(table.containsValue(chain(link, 1)), table.containsValue(chain(link, 0))));

        Thread.ofPlatform().stackSize(256 * 1024).start(found);

        assertThat(found.get()).containsExactly(false, true);
    }

    private static Object chain(Constructor<?> link, long innermost) throws Exception {
        Object[] components = new Object[link.getParameterCount()];
        Arrays.fill(components, innermost);
        components[0] = Optional.empty();
        for (int level = 1; level < 120; level++) {
            Object inner = link.newInstance(components);
            Arrays.fill(components, 0L);
            components[0] = Optional.of(inner);
        }
        return link.newInstance(components);
    }

    private static List<Object> resultsWith(Constructor<?> row) throws Exception {
        Table<Long, Object> table = new Table<>(Map.of(1L, row.newInstance("a", new byte[] {1})));
        return List.of(
                table.containsValue(row.newInstance("a", new byte[] {1})),
                table.containsValue(row.newInstance("A", new byte[] {1})),
                table.containsValue(row.newInstance("a", new byte[] {2})),
                table.hashCode(),
                new Table<>(table).remove(1L, row.newInstance("A", new byte[] {2})),
                table.values().removeAll(List.of(row.newInstance("a", new byte[] {1}))));
    }

    record Case(Supplier<Table<Long, Object>> tables, IntFunction<Object> rows) {
        Table<Long, Object> table() {
            Table<Long, Object> table = tables.get();
            table.put(1L, row(1));
            table.put(2L, row(2));
            return table;
        }

        Object row(int number) {
            return rows.apply(number);
        }
    }

    static Stream<Case> cases() {
        return Stream.<IntFunction<Object>>of(
                        number -> bytes(number, 3),
                        number -> new File("a", bytes(number, 3)),
                        number -> new File("a", bytes(number, 300)),
                        number -> new Folder(List.of(new File("a", bytes(number, 3))), Optional.of(bytes(0, 1))),
                        number -> TreePMap.singleton("a", bytes(number, 3)))
                .flatMap(rows -> Stream.of(new Case(Table::new, rows), new Case(Shapes::flatTable, rows)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void conditionalWrites(Case each) {
        Table<Long, Object> table = each.table();

        assertThat(table.remove(1L, each.row(2))).isFalse();
        assertThat(table.replace(1L, each.row(2), each.row(3))).isFalse();
        assertThat(table.tailMap(2L).remove(1L, each.row(1))).isFalse();
        assertThat(table.replace(1L, Objects.requireNonNull(table.get(1L)), each.row(3)))
                .isTrue();
        assertThat(table.remove(1L, each.row(3))).isTrue();
        assertThat(table.descendingMap().remove(2L, table.get(2L))).isTrue();
        assertThat(table).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void values(Case each) {
        assertThat(each.table().containsValue(each.row(2))).isTrue();
        assertThat(each.table().containsValue(each.row(3))).isFalse();
        assertThat(each.table().values().containsAll(List.of(each.row(1), each.row(2))))
                .isTrue();

        List<Table<Long, Object>> tables = List.of(each.table(), each.table(), each.table());
        tables.get(0).values().remove(each.row(2));
        tables.get(1).values().removeAll(Set.of(each.row(2)));
        tables.get(2).values().retainAll(Set.of(each.row(1)));
        assertThat(tables).allSatisfy(table -> assertThat(table.keySet()).containsExactly(1L));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void entries(Case each) {
        assertThat(each.table().entrySet().contains(Map.entry(1L, each.row(1)))).isTrue();
        assertThat(each.table().entrySet().contains(Map.entry(1L, each.row(2)))).isFalse();
        assertThat(each.table().firstEntry())
                .isEqualTo(each.table().entrySet().iterator().next())
                .hasSameHashCodeAs(each.table().entrySet().iterator().next())
                .isNotEqualTo(each.table().lastEntry());

        List<Table<Long, Object>> tables = List.of(each.table(), each.table(), each.table());
        tables.get(0).entrySet().remove(Map.entry(2L, each.row(2)));
        tables.get(1).entrySet().removeAll(Set.of(Map.entry(2L, each.row(2)), Map.entry(1L, each.row(2))));
        tables.get(2).entrySet().retainAll(Set.of(Map.entry(1L, each.row(1))));
        assertThat(tables).allSatisfy(table -> assertThat(table.keySet()).containsExactly(1L));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void wholeTables(Case each) {
        Table<Long, Object> changed = each.table();
        changed.put(2L, each.row(3));

        assertThat(each.table().equals(each.table())).isTrue();
        assertThat(each.table().equals(new TreeMap<>(each.table()))).isTrue();
        assertThat(each.table().equals(changed)).isFalse();
        assertThat(each.table().hashCode()).isEqualTo(each.table().hashCode());
    }

    @Test
    void aRecordsOwnEqualsStillCounts() {
        Table<Long, Object> table = new Table<>();
        table.put(1L, new Caseless("ann"));
        table.put(2L, new Labelled(new Caseless("bob"), bytes(1, 3)));

        assertThat(table.headMap(2L).hashCode())
                .isEqualTo(Map.of(1L, new Caseless("ANN")).hashCode());
        assertThat(table.remove(1L, new Caseless("ANN"))).isTrue();
        assertThat(table.remove(2L, new Labelled(new Caseless("BOB"), bytes(1, 3))))
                .isTrue();
    }

    @Test
    void listsOfAnyClassAreCompared() {
        Table<Long, List<byte[]>> table = new Table<>(Map.of(1L, List.of(bytes(1, 3))));

        assertThat(table.containsValue(List.of(bytes(1, 3), bytes(1, 3)))).isFalse();
        assertThat(table.containsValue(new ArrayList<>(List.of(bytes(1, 3))))).isTrue();
    }

    private static byte[] bytes(int last, int length) {
        byte[] bytes = new byte[length];
        bytes[length - 1] = (byte) last;
        return bytes;
    }
}
