package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.Command;
import io.balsa.simulator.TestDriver;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** State machines that are given one constant as their initial state do not see each other's changes. */
@SuppressWarnings("ArrayRecordComponent")
class InitialStateTest {
    private static final Protocol<Long, Long, String> BINARY = Protocol.binary(Long.class, Long.class, String.class);

    record State(Table<Long, Long> rows, TreeMap<String, List<Long>> lists, long[] counts, byte[] flags) {
        State() {
            this(new Table<>(Map.of(0L, 0L)), new TreeMap<>(Map.of("a", new ArrayList<>())), new long[1], new byte[1]);
        }
    }

    private static class Tenant extends TypedStateMachine<Long, Long, String, State> {
        Tenant(Protocol<Long, Long, String> protocol, State initial) {
            super(protocol, State.class, initial);
        }

        @Override
        protected String apply(Long number, Command entry) {
            state.rows.put(number, number);
            state.lists.firstEntry().getValue().add(number);
            state.counts[0]++;
            state.flags[0]++;
            return query(number);
        }

        @Override
        protected String query(Long query) {
            return state.rows + " " + state.lists + " " + state.counts[0] + " " + state.flags[0];
        }
    }

    static Stream<Protocol<Long, Long, String>> protocols() {
        return Stream.of(BINARY, Protocol.of(Long.class, Long.class, String.class));
    }

    @ParameterizedTest
    @MethodSource("protocols")
    void eachHasItsOwnCopy(Protocol<Long, Long, String> protocol) {
        State constant = new State();
        var first = TestDriver.of(protocol, () -> new Tenant(protocol, constant));
        first.submit(1L);
        var second = TestDriver.of(protocol, () -> new Tenant(protocol, constant));

        assertThat(second.submit(2L)).isEqualTo("{0=0, 2=2} {a=[2]} 1 1");
        assertThat(first.query(0L)).isEqualTo("{0=0, 1=1} {a=[1]} 1 1");
    }

    @Test
    void alsoOfAStateThatItsConstructorAssigns() {
        State constant = new State();
        class Assigning extends Tenant {
            Assigning() {
                super(BINARY, new State());
                state = constant;
            }
        }
        TestDriver.of(BINARY, Assigning::new).submit(1L);

        assertThat(TestDriver.of(BINARY, Assigning::new).query(0L)).isEqualTo("{0=0} {a=[]} 0 0");
    }

    @Test
    @SuppressWarnings("NullAway")
    void theInitialStateMayBeNullUntilTheConstructorAssignsOne() {
        class Assigning extends Tenant {
            Assigning() {
                super(BINARY, null);
                state = new State();
            }
        }

        assertThat(TestDriver.of(BINARY, Assigning::new).submit(1L)).isEqualTo("{0=0, 1=1} {a=[1]} 1 1");
    }

    @Test
    void alsoWithAnApplicationsOwnCodec() {
        var protocol = Protocol.of(AtomicLong.class, AtomicLong.class, AtomicLong.class, new Numbers());
        AtomicLong constant = new AtomicLong(10);
        class Adding extends TypedStateMachine<AtomicLong, AtomicLong, AtomicLong, AtomicLong> {
            Adding() {
                super(protocol, AtomicLong.class, constant);
            }

            @Override
            protected AtomicLong apply(AtomicLong amount, Command entry) {
                state.addAndGet(amount.get());
                return state;
            }

            @Override
            protected AtomicLong query(AtomicLong query) {
                return state;
            }
        }
        TestDriver.of(protocol, Adding::new).submit(new AtomicLong(1));

        assertThat(TestDriver.of(protocol, Adding::new).submit(new AtomicLong(2)))
                .hasValue(12);
    }

    @Test
    void anInitialStateThatHoldsAListTwiceIsRefused() {
        State initial = new State();
        initial.lists.put("b", initial.lists.firstEntry().getValue());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Tenant(BINARY, initial))
                .withMessageContainingAll("initial state", "twice", "State.lists[]");
    }

    @Test
    void anEmptyListOfFixedSizeMayBeHeldTwice() {
        State initial = new State();
        List<Long> none = Arrays.asList(new Long[0]);
        initial.lists.putAll(Map.of("b", none, "c", none));

        assertThat(TestDriver.of(BINARY, () -> new Tenant(BINARY, initial)).query(0L))
                .isEqualTo("{0=0} {a=[], b=[], c=[]} 0 0");
    }

    private static final class Numbers implements Codec.Factory {
        @Override
        public <T> Codec<T> create(Class<T> type, Codec.Use use) {
            return new Codec<>() {
                @Override
                public void write(T value, OutputStream out) throws IOException {
                    new DataOutputStream(out).writeLong(((AtomicLong) value).get());
                }

                @Override
                public T read(InputStream in) throws IOException {
                    return type.cast(new AtomicLong(new DataInputStream(in).readLong()));
                }
            };
        }
    }
}
