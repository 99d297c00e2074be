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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.TreePMap;
import tools.jackson.databind.ObjectMapper;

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

    private static class Numbers {
        private long last;

        long next() {
            return ++last;
        }
    }

    private static final class Seen {
        private final Map<Long, Long> last = new HashMap<>();
    }

    /** Only a nested class writes its field. */
    private static final class Tickets {
        private long last;

        final class Dispenser {
            Dispenser() {
                last++;
            }
        }
    }

    /** Only a lambda in its constructor writes its field. */
    private static final class Deferred {
        private long last;
        private final Runnable count;

        Deferred() {
            count = () -> last++;
        }
    }

    record Services(Settings settings, Object numbers) {}

    record Counted(AtomicLong last) {}

    static Stream<Object> helpersThatCanChange() {
        return Stream.of(
                new Numbers(),
                new Numbers() {},
                new Seen(),
                new Tickets(),
                new Deferred(),
                new Counted(new AtomicLong()),
                new Services(new Settings(1, List.of()), new Numbers()),
                Map.of("accounts", List.of(new Numbers())));
    }

    @ParameterizedTest
    @MethodSource("helpersThatCanChange")
    void aHelperOfTheServiceThatCanChangeIsRefusedAtTheStart(Object helper) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestDriver.of(PROTOCOL, () -> new Holder(helper)))
                .withMessageContainingAll("Holder.beside", ".last", "into the state", "transient Object beside");
    }

    @SuppressWarnings("FieldCanBeFinal")
    private static final class Fees {
        private final List<Long> steps = List.of(1L, 2L);
        private final System.Logger log = System.getLogger("fees");
        private final Fees self = this;
        private final Sum owner;
        private long percent;
        private transient long calls;

        Fees(Sum owner, long percent) {
            this.owner = owner;
            this.percent = percent;
        }

        long of(long amount) {
            calls++;
            return amount * percent / 100;
        }
    }

    record Link(@Nullable Link next) {}

    @Test
    void aHelperThatCannotChangeIsAccepted() {
        var driver = TestDriver.of(PROTOCOL, () -> new Sum() {
            final Fees fees = new Fees(this, 2);
            final ObjectMapper mapper = new ObjectMapper();
            final Link chain = Stream.iterate(new Link(null), Link::new)
                    .skip(100_000)
                    .findFirst()
                    .orElseThrow();
            final transient Numbers metric = new Numbers();
        });

        assertThat(driver.submit(5L)).isEqualTo(5);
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
