package io.balsa.examples.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.examples.index.Accounts.Assign;
import io.balsa.examples.index.Accounts.Close;
import io.balsa.examples.index.Accounts.Done;
import io.balsa.examples.index.Accounts.EarlierState;
import io.balsa.examples.index.Accounts.Found;
import io.balsa.examples.index.Accounts.NotIndexedYet;
import io.balsa.examples.index.Accounts.Reply;
import io.balsa.examples.index.Accounts.Request;
import io.balsa.simulator.TestDriver;
import io.balsa.simulator.upgrade.RollingUpgrade;
import io.balsa.simulator.upgrade.Workload;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AccountsTest {
    private static final int STEPS = 4;
    private static final int ROWS = STEPS * Accounts.STEP_ROWS;
    private static final List<String> OWNERS = List.of("ann", "bob", "eve");

    private final TestDriver<Request, String, Reply> driver = TestDriver.of(Accounts.PROTOCOL, FirstRelease::new);
    private final Map<Long, String> expected = new TreeMap<>();
    private final Random random = new Random(1);

    @Test
    void theIndexIsBuiltInStepsThroughChangesAndRestarts() {
        for (long account = 0; account < ROWS; account++) {
            assign(account);
        }
        driver.upgrade(Accounts::new);

        for (int step = 1; step < STEPS; step++) {
            assertThat(driver.query("ann")).isEqualTo(new NotIndexedYet());
            change();
            driver.restart();
            driver.advance(Duration.ofMillis(Accounts.STEP_MS));
        }

        assertIndexed();
        change();
        assertIndexed();
    }

    @Test
    void aHeldUpgradeBuildsNothingAndCanBeRolledBack() {
        change();
        driver.holdUpgrade();
        driver.upgrade(Accounts::new);
        change();
        assertThat(driver.query("ann")).isEqualTo(new NotIndexedYet());
        driver.upgrade(FirstRelease::new);
        change();

        driver.upgrade(Accounts::new);
        driver.releaseUpgrade();

        assertIndexed();
    }

    @Test
    void aNewClusterHasItsIndexAtOnce() {
        assertThat(TestDriver.of(Accounts.PROTOCOL, Accounts::new).query("ann")).isEqualTo(new Found(List.of()));
    }

    @Test
    @Tag("thorough")
    void theReleasesAgreeInARollingUpgrade() {
        var changes = Workload.of(
                Accounts.PROTOCOL, (n, _) -> n % 5 == 0 ? new Close(n % 31) : new Assign(n % 31, "owner " + n % 3));

        var report = RollingUpgrade.from(FirstRelease::new, changes)
                .to(Accounts::new)
                .report(1);

        assertThat(report.steps().getLast().hasNewVersion()).isTrue();
    }

    private void change() {
        for (int i = 0; i < 100; i++) {
            assign(random.nextLong(-100, ROWS));
            long closed = random.nextLong(ROWS);
            expected.remove(closed);
            driver.submit(new Close(closed));
        }
    }

    private void assign(long account) {
        String owner = OWNERS.get(random.nextInt(OWNERS.size()));
        expected.put(account, owner);
        driver.submit(new Assign(account, owner));
    }

    private void assertIndexed() {
        for (String owner : OWNERS) {
            List<Long> accounts = expected.keySet().stream()
                    .filter(account -> owner.equals(expected.get(account)))
                    .toList();
            assertThat(driver.query(owner)).isEqualTo(new Found(accounts));
        }
    }

    private static final class FirstRelease extends TypedStateMachine<Request, String, Reply, EarlierState> {
        FirstRelease() {
            super(Accounts.PROTOCOL, EarlierState.class, new EarlierState(new Table<>()));
        }

        @Override
        protected Reply apply(Request request, Command entry) {
            switch (request) {
                case Assign(long account, String owner) -> state.owners().put(account, owner);
                case Close(long account) -> state.owners().remove(account);
            }
            return new Done();
        }

        @Override
        protected Reply query(String owner) {
            return new NotIndexedYet();
        }
    }
}
