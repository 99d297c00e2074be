package io.balsa.benchmarks.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.table.Shape.Row;
import io.balsa.typed.Table;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShapeTest {
    @ParameterizedTest
    @ValueSource(strings = {"long", "uuid", "string", "record", "mixed-rows", "large-rows"})
    void aTableAndATreeMapHoldTheSameRowsInTheSameOrder(String name) {
        Shape shape = Shape.of(name);
        Map<Object, Row> table = new Table<>();
        Map<Object, Row> tree = new TreeMap<>();

        for (long n = 0; n < 200; n++) {
            table.put(shape.key().apply(n), shape.row().apply(n).deposit());
            tree.put(shape.key().apply(n), shape.row().apply(n).deposit());
        }

        assertThat(table).hasSize(200).containsExactlyEntriesOf(tree);
    }
}
