package io.balsa.typed.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.Table;
import io.balsa.typed.internal.table.Shapes.Account;
import io.balsa.typed.internal.table.Shapes.Keys;
import io.balsa.typed.internal.table.Shapes.Named;
import io.balsa.typed.internal.table.Shapes.Side;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An update that changes only primitives leaves the other bytes of its row alone. It must equal a write of the whole row. */
class RowPatchTest {
    record Wide(
            boolean flag,
            @Nullable String name,
            byte tiny,
            Side side,
            char letter,
            float single,
            Named nested,
            double real,
            short small) {
        Wide with(SplittableRandom random) {
            long bits = random.nextLong();
            double number = bits % 9 == 0 ? Double.NaN : -random.nextDouble();
            return new Wide(!flag, name, (byte) bits, side, (char) bits, (float) number, nested, number, (short) ~bits);
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Blob(byte[] bytes, int version) {}

    record Notes(List<String> lines, int version) {
        Notes {
            lines = lines instanceof ArrayList ? lines : new ArrayList<>(lines);
        }
    }

    /** Gives back only 0. */
    record Doubled(String name, long amount) {
        Doubled {
            amount *= 2;
        }
    }

    record Priced(BigDecimal price, long lots) {}

    private final Table<Object, Object> table = Shapes.flatTable();

    @ParameterizedTest
    @EnumSource(names = {"DENSE", "ID", "TEXT", "DECIMAL", "LONG_TEXT"})
    void primitivesOfEveryWidthAreReplacedBetweenOtherComponents(Keys keys) {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 100; i++) {
            String name = i % 5 == 0 ? null : "\u00e9".repeat(i % 2) + i;
            table.put(keys.of(i), new Wide(true, name, (byte) 0, Side.SELL, 'a', 0, new Named(name, i), 0, (short) 0));
        }
        Table<Object, Object> frozen = new Table<>(table);
        List<Object> before = List.copyOf(table.values());

        for (int i = 0; i < 300; i++) {
            Object key = keys.of(i % 100);
            List<Wide> written = new ArrayList<>();
            table.computeIfPresent(key, (_, old) -> {
                written.add(((Wide) old).with(random));
                return written.getFirst();
            });
            assertThat(table.get(key)).isEqualTo(written.getFirst());
        }

        assertHashIsRight();
        assertThat(List.copyOf(frozen.values())).isEqualTo(before);
    }

    @Test
    void aBoxAndARecordOfPrimitivesAreReplacedUnderAnyKey() {
        for (Object value : List.of(1L, -2L, 3, -4, 'a', '\uffff', 0.5f, -0f, new Account(1, 2), new Account(-3, -4))) {
            table.put("key", value);
            table.put("next", 7);

            assertThat(table).isEqualTo(Map.of("key", value, "next", 7));
            assertHashIsRight();
        }
    }

    @Test
    void onlyARowWhoseObjectsAreUnchangedIsPatched() {
        assertThat(canPatch(new Named("a", 1), new Named("A".toLowerCase(Locale.ROOT), 2)))
                .isTrue();
        assertThat(canPatch(new Named(null, 1), new Named(null, 2))).isTrue();
        assertThat(canPatch(new Named("a", 1), new Named("b", 1))).isFalse();
        assertThat(canPatch(new Named("a", 1), new Named(null, 1))).isFalse();
        assertThat(canPatch(new Named(null, 1), new Named("a", 1))).isFalse();
        assertThat(canPatch(new Priced(BigDecimal.ONE, 1), new Priced(new BigDecimal("1.0"), 1)))
                .isFalse();
    }

    private static boolean canPatch(Object old, Object value) {
        return Forms.of(old.getClass()).canPatch(old, value, new RowWriter(Forms.NONE));
    }

    @Test
    void anArrayOrAListThatTheFunctionChangesInPlaceIsWritten() {
        table.put("blob", new Blob(new byte[] {1}, 0));
        table.put("notes", new Notes(List.of("a"), 0));

        table.computeIfPresent("blob", (_, old) -> {
            ((Blob) old).bytes[0] = 2;
            return new Blob(((Blob) old).bytes, 1);
        });
        table.computeIfPresent("notes", (_, old) -> {
            ((Notes) old).lines.add("b");
            return new Notes(((Notes) old).lines, 1);
        });

        assertThat(((Blob) Objects.requireNonNull(table.get("blob"))).bytes).containsExactly(2);
        assertThat(table.get("notes")).isEqualTo(new Notes(List.of("a", "b"), 1));
        assertHashIsRight();
    }

    @Test
    void aValueThatItsConstructorWouldChangeIsKeptAsItIs() {
        table.put("key", new Doubled("a", 0));
        Doubled value = new Doubled("a", 3);

        table.put("key", value);

        assertThat(table.get("key")).isEqualTo(value);
        assertHashIsRight();
    }

    @Test
    void theResultOfAFunctionReplacesWhatTheFunctionWroteItself() {
        for (Object meanwhile : List.of(new Named("b", 5), new Named("much longer", 5), 9L)) {
            table.put("key", new Named("a", 1));

            table.computeIfPresent("key", (_, old) -> {
                table.put("key", meanwhile);
                return new Named(((Named) old).owner(), 2);
            });

            assertThat(table.get("key")).isEqualTo(new Named("a", 2));
            assertHashIsRight();
        }
    }

    private void assertHashIsRight() {
        assertThat(Tables.hashOf(table))
                .isEqualTo(table.entrySet().stream()
                        .mapToLong(row -> Tables.hashOfRow(row.getKey(), row.getValue()))
                        .sum());
    }
}
