package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.typed.Scripted.Format;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A later release refuses a value that is in a snapshot. The failure names the type and the row. */
class StricterConstructorTest {
    record Lenient(long balance) {}

    record Account(long balance) {
        Account {
            if (balance < 0) {
                throw new IllegalArgumentException("overdrawn");
            }
        }
    }

    record Owner(String name) {}

    record Before(Table<Long, Lenient> table, Table<Owner, Lenient> owned, TreeMap<String, Lenient> map) {
        Before() {
            this(new Table<>(), new Table<>(), new TreeMap<>());
        }
    }

    record After(Table<Long, Account> table, Table<Owner, Account> owned, TreeMap<String, Account> map) {}

    @ParameterizedTest
    @CsvSource({"BINARY, 3", "BINARY, 3000", "JSON, 3"})
    void inATable(Format format, int rows) throws IOException {
        Before state = new Before();
        for (long key = 0; key < rows; key++) {
            state.table().put(key, new Lenient(1));
        }
        state.table().put(4711L, new Lenient(-1));

        assertNamed(format, state, "4711");
    }

    @ParameterizedTest
    @EnumSource
    void inATableWhoseKeyIsARecord(Format format) throws IOException {
        Before state = new Before();
        state.owned().put(new Owner("ada"), new Lenient(-1));

        assertNamed(format, state, "Owner[name=ada]");
    }

    @ParameterizedTest
    @EnumSource
    void inAMap(Format format) throws IOException {
        Before state = new Before();
        state.map().put("savings", new Lenient(-1));

        assertNamed(format, state, "savings");
    }

    private static void assertNamed(Format format, Before state, String key) throws IOException {
        byte[] snapshot = StateSnapshotsTest.written(new Scripted<>(format, Before.class, state).snapshot());
        var later = new Scripted<>(format, After.class, new After(new Table<>(), new Table<>(), new TreeMap<>()));

        assertThatIOException()
                .isThrownBy(() -> later.restore(new ByteArrayInputStream(snapshot)))
                .withMessageContainingAll("Account", "overdrawn", key);
    }
}
