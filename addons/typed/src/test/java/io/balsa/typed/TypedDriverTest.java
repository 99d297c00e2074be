package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.simulator.TestDriver;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TypedDriverTest {
    private static final Get GET = new Get();
    private static final long LARGE = 1L << 40;

    private final TestDriver<First.Add, Get, Long> first = TestDriver.of(First.PROTOCOL, First::new);

    record Get() {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resultsAndMessagesAreDecodedAndARejectionThrows(boolean isBinary) {
        var protocol = isBinary ? First.PROTOCOL : Protocol.of(First.Add.class, Get.class, Long.class);
        var driver = TestDriver.of(protocol, () -> new First(protocol));

        assertThat(driver.submit(new First.Add(2))).isEqualTo(2);
        assertThatThrownBy(() -> driver.submit(new First.Add(0))).isInstanceOf(IllegalArgumentException.class);
        driver.restart();

        assertThat(driver.submit(new First.Add(3))).isEqualTo(5);
        assertThat(driver.messages()).containsExactly(0L, 2L);
    }

    @Test
    void anUpgradeConvertsTheStateAndServesOldAndNewClients() {
        first.submit(new First.Add(2));

        var second = first.upgrade(Second.PROTOCOL, () -> new Second(Second.Total::new));

        assertThat(second.submit(new Second.Add(LARGE))).isEqualTo(LARGE + 2);
        assertThat(first.submit(new First.Add(1))).isEqualTo(LARGE + 3);
        assertThatThrownBy(() -> first.upgrade(First::new)).hasMessageContaining("a node would not start");
        second.restart();
        assertThat(second.query(GET)).isEqualTo(LARGE + 3);
    }

    @Test
    void aNewCommandIsRejectedWhileTheUpgradeIsHeld() {
        first.holdUpgrade();
        var second = first.upgrade(Second.PROTOCOL, () -> new Second(Second.Total::new));
        assertThatThrownBy(() -> second.submit(new Second.Add(LARGE))).hasMessageContaining("the upgrade is held");

        second.releaseUpgrade();

        assertThat(second.submit(new Second.Add(LARGE))).isEqualTo(LARGE);
    }

    @Test
    void aHeldConversionIsRolledBackWithItsCommands() {
        first.holdUpgrade();
        var second = first.upgrade(Second.PROTOCOL, () -> new Second(Second.Total::new));
        second.submit(new Second.Add(2));
        second.restart();

        first.upgrade(First::new);

        assertThat(first.submit(new First.Add(1))).isEqualTo(3);
        assertThat(first.messages()).containsExactly(0L, 2L);
    }

    @Test
    void aConversionThatDoesNotCommuteWithTheCommandsFails() {
        first.submit(new First.Add(2));

        assertThatThrownBy(() -> first.upgrade(() -> new Second(sum -> new Second.Total(100 * sum))))
                .hasMessageContaining("replicas would diverge");
        assertThat(first.query(GET)).isEqualTo(2);
    }

    @Test
    void aSnapshotIsVerifiedAsOnANode() {
        var driver = TestDriver.of(First.PROTOCOL, Corrupting::new);
        driver.submit(new First.Add(1));

        assertThatThrownBy(driver::restart).hasMessageContaining("would not restore the state");
    }

    static final class First extends TypedStateMachine<First.Add, Get, Long, Long> {
        static final Protocol<Add, Get, Long> PROTOCOL = Protocol.binary(Add.class, Get.class, Long.class);

        record Add(int amount) {}

        First() {
            this(PROTOCOL);
        }

        First(Protocol<Add, Get, Long> protocol) {
            super(protocol, Long.class, 0L);
        }

        @Override
        protected boolean accepts(Add add) {
            return add.amount() != 0;
        }

        @Override
        protected Long apply(Add add, Command entry) {
            send(entry.session(), state);
            return state += add.amount();
        }

        @Override
        protected Long query(Get get) {
            return state;
        }
    }

    static final class Second extends TypedStateMachine<Second.Add, Get, Long, Second.Total> {
        static final Protocol<Add, Get, Long> PROTOCOL = Protocol.binary(Add.class, Get.class, Long.class);

        record Add(long amount) {}

        record Total(long sum) {}

        Second(Function<Long, Total> conversion) {
            super(PROTOCOL, StateType.of(Long.class).convertedTo(Total.class, conversion), new Total(0));
        }

        @Override
        protected Long apply(Add add, Command entry) {
            send(entry.session(), state.sum());
            state = new Total(state.sum() + add.amount());
            return state.sum();
        }

        @Override
        protected Long query(Get get) {
            return state.sum();
        }
    }

    /** Changes an element inside its set, which a restore would merge with the other. */
    static final class Corrupting extends TypedStateMachine<First.Add, Get, Long, Corrupting.Lists> {
        record Lists(LinkedHashSet<List<Integer>> all) {}

        Corrupting() {
            super(First.PROTOCOL, Lists.class, new Lists(new LinkedHashSet<>()));
        }

        @Override
        protected Long apply(First.Add add, Command entry) {
            List<Integer> changed = new ArrayList<>();
            state.all().addAll(List.of(changed, List.of(1)));
            changed.add(1);
            return 0L;
        }

        @Override
        protected Long query(Get get) {
            return 0L;
        }
    }
}
