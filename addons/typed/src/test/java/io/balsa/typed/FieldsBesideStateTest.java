package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.Command;
import io.balsa.simulator.TestDriver;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.collections.MutableLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.TreePMap;

/** A snapshot holds only the state, so a state machine with data in another field does not start. */
@SuppressWarnings({"unused", "EffectivelyPrivate"})
class FieldsBesideStateTest {
    private static final Protocol<Long, Long, Long> PROTOCOL = Protocol.binary(Long.class, Long.class, Long.class);

    record Settings(long fee, List<String> admins) {}

    record Index(Table<Long, Long> rows) {}

    private static class Sum extends TypedStateMachine<Long, Long, Long, Long> {
        Sum() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected Long apply(Long amount, Command entry) {
            state += amount;
            return state;
        }

        @Override
        protected Long query(Long query) {
            return state;
        }
    }

    private static class Numbering extends Sum {
        private long beside;
    }

    private static final class Holder extends Sum {
        private final Object beside;

        Holder(Object value) {
            beside = value;
        }
    }

    static Stream<Supplier<Sum>> refusedByTheirType() {
        return Stream.of(
                Numbering::new,
                () -> new Numbering() {},
                () -> new Sum() {
                    final AtomicLong beside = new AtomicLong();
                },
                () -> new Sum() {
                    final LongAdder beside = new LongAdder();
                },
                () -> new Sum() {
                    final MutableLong beside = new MutableLong();
                },
                () -> new Sum() {
                    final long[] beside = {0};
                },
                () -> new Sum() {
                    final Random beside = new Random(1);
                },
                () -> new Sum() {
                    final StringBuilder beside = new StringBuilder();
                },
                () -> new Sum() {
                    final TreeMap<Long, Long> beside = new TreeMap<>();
                },
                () -> new Sum() {
                    final Deque<Long> beside = new ArrayDeque<>();
                },
                () -> new Sum() {
                    final Table<Long, Long> beside = new Table<>();
                },
                () -> new Sum() {
                    final Index beside = new Index(new Table<>());
                });
    }

    @ParameterizedTest
    @MethodSource("refusedByTheirType")
    void theConstructorNamesTheFieldAndBothFixes(Supplier<Sum> machine) {
        assertThatIllegalArgumentException()
                .isThrownBy(machine::get)
                .withMessageContainingAll(".beside", "into the state", "transient");
    }

    static Stream<Object> mutableValues() {
        return Stream.of(new ArrayList<>(), new HashMap<>(), new AtomicLong(), Map.of("a", new AtomicLong()));
    }

    @ParameterizedTest
    @MethodSource("mutableValues")
    void aFieldWhoseTypeDoesNotTellIsRefusedAtTheStart(Object value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestDriver.of(PROTOCOL, () -> new Holder(value)))
                .withMessageContainingAll("Holder.beside", "into the state", "transient");
    }

    @Test
    void configurationCollaboratorsAndTransientFieldsAreAccepted() {
        List<Long> captured = new ArrayList<>();
        var driver = TestDriver.of(PROTOCOL, () -> new Sum() {
            static long instances;

            final long fee = 2;
            final byte[] salt = {1};
            final Settings settings = new Settings(1, new ArrayList<>(List.of("ann")));
            final List<String> admins = List.of("ann");
            final Map<String, Long> limits = Collections.unmodifiableMap(new HashMap<>(Map.of("ann", 1L)));
            final TreePMap<String, Long> rates = TreePMap.empty();
            final Clock clock = Clock.systemUTC();
            final LongConsumer listener = amount -> captured.add(amount);
            final transient List<Long> scratch = new ArrayList<>();
            transient long calls;
        });

        driver.submit(5L);
        driver.restart();

        assertThat(driver.query(0L)).isEqualTo(5);
    }
}
