package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.StateMachine;
import io.balsa.simulator.NondeterminismError;
import io.balsa.simulator.Operation;
import io.balsa.simulator.upgrade.RollingUpgrade;
import java.math.BigInteger;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A ledger gets a new command, a fee, and a new type of state, in rolling upgrades with faults. */
@ParameterizedClass(name = "on hosts: {0}")
@ValueSource(booleans = {false, true})
class LedgerReleasesTest {
    private static final Protocol<First, String, Long> FIRST = Protocol.binary(First.class, String.class, Long.class);
    private static final Protocol<Second, String, Long> SECOND =
            Protocol.binary(Second.class, String.class, Long.class);
    private static final IntFunction<byte[]> DEPOSITS = n -> FIRST.encodeCommand(new Deposit("a" + n % 3, n % 100));
    private static final IntFunction<byte[]> WITHDRAWALS = n -> SECOND.encodeCommand(new Withdraw("a" + n % 3, n % 50));

    sealed interface First {}

    sealed interface Second {
        String account();
    }

    record Deposit(String account, long amount) implements First, Second {}

    record Withdraw(String account, long amount) implements Second {}

    record Balances(TreeMap<String, Long> byAccount) {}

    record Book(TreeMap<String, BigInteger> accounts, long total) {
        static Book of(Balances old) {
            TreeMap<String, BigInteger> accounts = new TreeMap<>();
            old.byAccount().forEach((name, balance) -> accounts.put(name, BigInteger.valueOf(balance)));
            return new Book(
                    accounts,
                    old.byAccount().values().stream().mapToLong(Long::longValue).sum());
        }
    }

    private static final class Original extends TypedStateMachine<First, String, Long, Balances> {
        Original() {
            super(FIRST, Balances.class, new Balances(new TreeMap<>()));
        }

        @Override
        protected Long apply(First command, Command entry) {
            Deposit deposit = (Deposit) command;
            return state.byAccount().merge(deposit.account(), deposit.amount(), Long::sum);
        }

        @Override
        protected Long query(String account) {
            return state.byAccount().getOrDefault(account, 0L);
        }
    }

    private static class WithWithdrawals extends TypedStateMachine<Second, String, Long, Balances> {
        WithWithdrawals() {
            super(SECOND, Balances.class, new Balances(new TreeMap<>()));
        }

        long fee() {
            return 0;
        }

        @Override
        protected Long apply(Second command, Command entry) {
            return state.byAccount().merge(command.account(), change(command) - fee(), Long::sum);
        }

        @Override
        protected Long query(String account) {
            return state.byAccount().getOrDefault(account, 0L);
        }
    }

    private static class WithFee extends WithWithdrawals {
        @Override
        public int highestVersion() {
            return 1;
        }

        @Override
        long fee() {
            return effects().versionInForce() >= 1 ? 1 : 0;
        }
    }

    private static final class WithBook extends TypedStateMachine<Second, String, Long, Book> {
        static final StateType<Book> RIGHT = StateType.of(Balances.class).convertedTo(Book.class, Book::of);
        static final StateType<Book> WITHOUT_TOTAL = StateType.of(Balances.class)
                .convertedTo(Book.class, old -> new Book(Book.of(old).accounts(), 0));

        WithBook(StateType<Book> type) {
            super(SECOND, type, new Book(new TreeMap<>(), 0));
        }

        @Override
        public int highestVersion() {
            return 1;
        }

        @Override
        protected Long apply(Second command, Command entry) {
            long change = change(command) - (effects().versionInForce() >= 1 ? 1 : 0);
            state = new Book(state.accounts(), state.total() + change);
            return state.accounts()
                    .merge(command.account(), BigInteger.valueOf(change), BigInteger::add)
                    .longValueExact();
        }

        @Override
        protected Long query(String account) {
            return state.accounts().getOrDefault(account, BigInteger.ZERO).longValueExact();
        }
    }

    private final boolean isOnHosts;

    LedgerReleasesTest(boolean isOnHosts) {
        this.isOnHosts = isOnHosts;
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("balsa.upgrade.seeds", 3));
    }

    /** The seed chooses the release that is held back and rolled back. */
    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("seeds")
    void threeReleasesPass(int seed) {
        RollingUpgrade upgrade = from(Original::new).to(WithWithdrawals::new, WITHDRAWALS);
        upgrade = (seed % 3 == 0 ? upgrade.withRollback() : upgrade).to(WithFee::new);
        upgrade = (seed % 3 == 1 ? upgrade.withRollback() : upgrade).to(() -> new WithBook(WithBook.RIGHT));
        List<Operation> commands = (seed % 3 == 2 ? upgrade.withRollback() : upgrade).run(seed);

        List<TypedOutcome<Long>> withdrawals = commands.stream()
                .filter(Operation::isApplied)
                .filter(call -> SECOND.decodeCommand(new UnsafeBuffer(call.payload()), 0, call.payload().length)
                        instanceof Withdraw)
                .map(call -> SECOND.decode(call.requireOutcome()))
                .toList();
        assertThat(withdrawals)
                .anyMatch(outcome -> outcome instanceof TypedOutcome.Rejected<Long> early
                        && early.message().matches(".*(not upgraded|is held).*"));
        assertThat(withdrawals.getLast()).isInstanceOf(TypedOutcome.Applied.class);
        assertThat(commands).filteredOn(call -> call.client().isRemote()).allMatch(Operation::isApplied);
    }

    @Test
    void aFeeThatDoesNotWaitForItsVersionFails() {
        RollingUpgrade upgrade = from(WithWithdrawals::new).to(() -> new WithFee() {
            @Override
            long fee() {
                return 1;
            }
        });
        assertThatThrownBy(() -> upgrade.run(1))
                .hasMessageContainingAll("release 2", "the releases differ at index", "versionInForce()");
    }

    /** No result shows the total. */
    @Test
    void aConversionThatDoesNotCommuteFails() {
        RollingUpgrade upgrade = from(WithFee::new).to(() -> new WithBook(WithBook.WITHOUT_TOTAL));
        assertThatThrownBy(() -> upgrade.run(1))
                .hasMessageContainingAll("release 2", "converting an earlier state")
                .hasCauseInstanceOf(NondeterminismError.class);
    }

    @Test
    void aLoadThatIsAllRejectedFails() {
        RollingUpgrade upgrade = RollingUpgrade.from(Original::new, WITHDRAWALS).to(WithWithdrawals::new);
        assertThatThrownBy(() -> (isOnHosts ? upgrade.onHosts() : upgrade).run(1))
                .hasMessageContaining("no command was accepted");
    }

    private RollingUpgrade from(Supplier<StateMachine> release) {
        RollingUpgrade upgrade = RollingUpgrade.from(release, DEPOSITS);
        return isOnHosts ? upgrade.onHosts() : upgrade;
    }

    private static long change(Second command) {
        return switch (command) {
            case Deposit deposit -> deposit.amount();
            case Withdraw withdrawal -> -withdrawal.amount();
        };
    }
}
