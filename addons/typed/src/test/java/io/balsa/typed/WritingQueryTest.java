package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.internal.statemachine.OfflineApplier;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.typed.internal.table.Shapes;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** On a node, without the checks of the test kit: a method that runs on only some replicas cannot change the state. */
class WritingQueryTest {
    private static final Protocol<Long, Long, Long> PROTOCOL = Protocol.binary(Long.class, Long.class, Long.class);
    private static final UnsafeBuffer CALL = new UnsafeBuffer(PROTOCOL.encodeCommand(1L));

    record Key(String owner, long id) {}

    record State(Table<Key, Long> rows, Table<Long, Long> empty) {}

    record Plain(List<Long> list) {}

    private static Key key(long id) {
        return new Key("ann", id);
    }

    private static class Machine extends TypedStateMachine<Long, Long, Long, State> {
        final Consumer<Machine> action;

        Machine(Consumer<Machine> action) {
            super(PROTOCOL, State.class, new State(new Table<>(), new Table<>()));
            this.action = action;
            for (long id = 1; id <= 20; id++) {
                state.rows.put(key(id), id);
            }
            Shapes.asLarge(state.rows);
        }

        @Override
        protected void prefetch(Long id) {
            state.rows.prefetch(key(id));
        }

        @Override
        protected Long apply(Long id, Command entry) {
            state.rows.merge(key(id), 1L, Long::sum);
            return id;
        }

        @Override
        protected Long query(Long query) {
            action.accept(this);
            return query;
        }

        @Override
        protected boolean freesSpace(Long command) {
            action.accept(this);
            return true;
        }

        void ask() {
            query(null, CALL, 0, CALL.capacity(), new ResultBuffer(100).reset());
        }
    }

    static Stream<Consumer<Machine>> writes() {
        Stream<Consumer<Table<Key, Long>>> ofRows = Stream.of(
                rows -> rows.put(key(1), 0L),
                rows -> rows.putIfAbsent(key(0), 0L),
                rows -> rows.putAll(Map.of(key(0), 0L)),
                rows -> rows.computeIfAbsent(key(0), _ -> 0L),
                rows -> rows.computeIfPresent(key(1), (_, _) -> null),
                rows -> rows.compute(key(1), (_, _) -> 0L),
                rows -> rows.merge(key(1), 1L, Long::sum),
                rows -> rows.replace(key(1), 0L),
                rows -> rows.replace(key(1), 1L, 0L),
                rows -> rows.replaceAll((_, _) -> 0L),
                rows -> rows.remove(key(1)),
                rows -> rows.remove(key(1), 1L),
                Table::clear,
                Table::pollFirstEntry,
                Table::pollLastEntry,
                rows -> rows.headMap(key(3)).clear(),
                rows -> rows.descendingMap().put(key(0), 0L),
                rows -> rows.prefixMap("ann").pollFirstEntry(),
                rows -> rows.reversed().remove(key(1)),
                rows -> rows.keySet().remove(key(1)),
                rows -> rows.keySet().retainAll(Set.of()),
                rows -> rows.navigableKeySet().pollFirst(),
                rows -> rows.descendingKeySet().removeFirst(),
                rows -> rows.values().remove(1L),
                rows -> rows.values().removeIf(_ -> true),
                rows -> rows.entrySet().remove(Map.entry(key(1), 1L)),
                rows -> rows.entrySet().iterator().next().setValue(0L),
                rows -> {
                    Iterator<Key> keys = rows.keySet().iterator();
                    keys.next();
                    keys.remove();
                });
        return Stream.concat(
                ofRows.map(write -> machine -> write.accept(machine.state.rows)),
                Stream.<Consumer<Machine>>of(
                        machine -> machine.state.empty.putAll(new Table<>(Map.of(1L, 1L))),
                        machine -> machine.state = new State(new Table<>(), new Table<>())));
    }

    @ParameterizedTest
    @MethodSource("writes")
    void aWriteFailsAndChangesNothing(Consumer<Machine> write) {
        Machine machine = new Machine(write);
        long before = OfflineApplier.stateHash(machine);

        assertThatThrownBy(machine::ask).hasMessageContainingAll("query()", "apply()");
        assertThatThrownBy(() -> machine.freesSpace(CALL, 0, CALL.capacity())).hasMessageContaining("freesSpace()");

        assertThat(OfflineApplier.stateHash(machine)).isEqualTo(before);
        machine.apply(entry(1), new ResultBuffer(100).reset());
        assertThat(machine.state.rows).containsEntry(key(1), 2L);
    }

    @Test
    void alsoBetweenCommandsWhoseRowsWerePrefetched() {
        Machine machine = new Machine(each -> each.state.rows.put(key(0), 0L));
        machine.preview(List.of(entry(1), entry(2)).iterator());
        machine.apply(entry(1), new ResultBuffer(100).reset());

        assertThatThrownBy(machine::ask).hasMessageContaining("query()");
    }

    @Test
    void aQueryMayWriteOnlyToTablesThatItHasMade() {
        List<Table<Key, Long>> made = new ArrayList<>();
        Machine machine = new Machine(each -> {
            made.add(new Table<>(each.state.rows));
            made.getFirst().remove(key(made.size()));
        });

        machine.ask();

        assertThatThrownBy(machine::ask).hasMessageContaining("query()");
        assertThat(made.getFirst()).hasSize(19);
        assertThat(machine.state.rows).hasSize(20);
    }

    @Test
    void anotherThreadMayWriteDuringAQuery() {
        Table<Long, Long> other = new Table<>();

        new Machine(_ -> CompletableFuture.runAsync(() -> other.put(1L, 1L), Thread::startVirtualThread)
                        .join())
                .ask();

        assertThat(other).hasSize(1);
    }

    @Test
    void stateHashCannotWrite() {
        Machine machine = new Machine(_ -> {}) {
            @Override
            public long stateHash() {
                state.rows.merge(key(0), 1L, Long::sum);
                return 1;
            }
        };

        assertThatThrownBy(() -> OfflineApplier.stateHash(machine)).hasMessageContaining("stateHash()");
        assertThat(machine.state.rows).hasSize(20);
    }

    @Test
    void copyForSnapshotCannotWrite() {
        Table<Long, Long> rows = new Table<>();
        var machine = new Scripted<>(Scripted.Format.BINARY, Plain.class, new Plain(new ArrayList<>())) {
            @Override
            protected @Nullable Plain copyForSnapshot() {
                rows.put(1L, 1L);
                return null;
            }
        };

        assertThatThrownBy(() -> machine.snapshot().writeTo(OutputStream.nullOutputStream()))
                .hasMessageContaining("copyForSnapshot()");
        assertThat(rows).isEmpty();
    }

    private static Command entry(long index) {
        return new AllocationTest.Entry(index, 1, 0, 0, 0, CALL, 0, CALL.capacity());
    }
}
