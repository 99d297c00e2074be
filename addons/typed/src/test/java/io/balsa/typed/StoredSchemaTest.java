package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.StateMachine;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.typed.Bank.After;
import io.balsa.typed.Bank.Before;
import io.balsa.typed.Bank.First;
import io.balsa.typed.Bank.Noted;
import io.balsa.typed.Bank.Plain;
import io.balsa.typed.Bank.Second;
import io.balsa.typed.TypedOutcome.Rejected.Kind;
import io.balsa.typed.annotation.Alias;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades of an application, in both formats. The simulator fails if any replica or replay has another result for a command. */
@ParameterizedClass(name = "binary: {0}")
@ValueSource(booleans = {false, true})
class StoredSchemaTest {
    private static final int SEEDS = Integer.getInteger("balsa.schema.seeds", 3);

    private final boolean isBinary;
    private final Protocol<First, String, Long> first;
    private final Protocol<Second, String, Long> second;

    @SuppressWarnings("NullAway.Init")
    private Simulation simulation;

    @SuppressWarnings("NullAway.Init")
    private SimClient client;

    StoredSchemaTest(boolean isBinary) {
        this.isBinary = isBinary;
        this.first = Bank.protocol(First.class, isBinary);
        this.second = Bank.protocol(Second.class, isBinary);
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void aRenamedCommandIsRefusedAndTheOldCodeFindsItsData() {
        begin(1, first);
        IntStream.range(0, 10).forEach(_ -> submit(first, new First.Deposit(100)));
        stopAll();

        assertThat(refusal(() -> new Bank<>(Bank.protocol(Bank.RenamedRecord.class, isBinary))))
                .hasMessageContainingAll("RenamedRecord.Deposit was renamed or removed", "@Alias(\"Deposit\")");
        assertThat(refusal(() -> new Bank<>(Bank.protocol(Bank.RenamedComponent.class, isBinary))))
                .hasMessageContainingAll(
                        "Deposit.amount was renamed or removed", "Deposit.delta was added without a default");

        simulation.nodes().forEach(node -> start(node, first));
        assertThat(balance()).isEqualTo(1000);
    }

    @Test
    void aNodeThatHasNotSeenTheSchemaStopsWhenItDoes() {
        begin(1, first);
        Node late = simulation.node(3);
        late.crash();
        submit(first, new First.Deposit(100));
        simulation.advance(Duration.ofSeconds(5));
        start(late, Bank.protocol(Bank.RenamedRecord.class, isBinary));

        assertThatThrownBy(this::settle).hasMessageContaining("Deposit was renamed or removed");
        assertThat(late.isUp()).isFalse();
    }

    @Test
    void aLeaderWithConflictingTypesAppendsNothing() {
        var renamed = Bank.protocol(Bank.RenamedRecord.class, isBinary);
        begin(1, first);
        simulation.until(
                "a majority stores the schema",
                () -> simulation.nodes().stream()
                                .filter(node -> node.durableIndex() >= 2)
                                .count()
                        >= 2);
        simulation.nodes().forEach(Node::powerCut);
        for (Node node : simulation.nodes()) {
            start(node, renamed);
            simulation.client(node.id()).propose(renamed.encodeCommand(new Bank.RenamedRecord.Credit(1)));
        }
        assertThatThrownBy(this::settle).hasMessageContaining("Deposit was renamed or removed");

        simulation.nodes().stream().filter(Node::isUp).forEach(Node::crash);
        simulation.nodes().forEach(node -> start(node, first));

        assertThat(submit(first, new First.Deposit(100)).result()).isEqualTo(100);
    }

    @Test
    void aliasesAndDefaultsReplayTheLogAndRejectionsStay() {
        begin(1, first);
        submit(first, new First.Deposit(100));
        List<Second> newer = List.of(new Second.Bonus(), new Second.Credit(2, 10), new Second.Credit(1, 1L << 40));
        newer.forEach(command -> assertThat(submit(second, command)).isInstanceOf(TypedOutcome.Rejected.class));

        restartAll(second);

        assertThat(balance()).isEqualTo(100);
        newer.forEach(command -> submit(second, command));
        assertThat(submit(first, new First.Deposit(1)).result()).isEqualTo(128 + (1L << 40));
    }

    @Test
    void anOlderNodeAppliesNothingFromTheFirstCommandThatItLacks() {
        begin(1, first);
        submit(first, new First.Deposit(100));
        stopAll();
        start(simulation.node(1), second);
        start(simulation.node(2), second);
        simulation.advance(Duration.ofSeconds(70));
        submit(second, new Second.Credit(1, 100));
        Node older = simulation.node(3);
        start(older, first);
        assertThat(submit(Bank.protocol(Bank.RenamedRecord.class, isBinary), new Bank.RenamedRecord.Credit(1)))
                .isInstanceOf(TypedOutcome.Rejected.class);
        settle();
        older.stop();
        start(older, first);
        settle();

        var bonus = (TypedOutcome.Applied<Long>) submit(second, new Second.Bonus());
        settle();

        assertThat(older.isUp()).isTrue();
        assertThat(older.appliedIndex()).isEqualTo(bonus.index() - 1);
        older.crash();
        start(older, first);
        assertThatThrownBy(this::settle).hasMessageContainingAll("fits the schema in the log", "Bonus");
        assertThat(older.isUp()).isFalse();
        start(older, second);
        settle();
        assertThat(balance()).isEqualTo(207);
    }

    @Test
    void aRefusalSaysThatAMemberThatIsDownIsAwaited() {
        Second large = new Second.Credit(1, 1L << 40);
        begin(1, first);
        List.of(1, 2).forEach(this::upgrade);
        simulation.node(3).crash();
        simulation.advance(Duration.ofSeconds(10));
        assertThatThrownBy(submit(second, large)::result)
                .hasMessageContainingAll("member 3 is down and is awaited for up to 60 s", "balsa.raft.upgrade-wait");
        simulation.advance(Duration.ofSeconds(60));
        assertThat(submit(second, large).result()).isEqualTo(1L << 40);
    }

    @Test
    void anEarlyCommandIsRefusedAndNamesTheMembersThatAreBehind() {
        Second large = new Second.Credit(1, 1L << 40);
        begin(1, first);
        upgrade(1);
        for (int leader : List.of(1, 2)) {
            lead(leader);
            assertThatThrownBy(submit(second, large)::result).hasMessageContaining("members 2, 3 are not upgraded");
            assertThat(kindOf(submit(second, large))).isEqualTo(Kind.TOO_EARLY);
        }
        upgrade(2);
        assertThatThrownBy(submit(second, large)::result).hasMessageContaining("member 3 is not upgraded");
        assertThat(submit(second, new Second.Credit(1, 5)).result()).isEqualTo(5);

        upgrade(3);

        assertThat(submit(second, large).result()).isEqualTo(5 + (1L << 40));
        assertThat(kindOf(submit(first, new First.Pay(BigDecimal.TEN)))).isEqualTo(Kind.MALFORMED);
    }

    private static Kind kindOf(TypedOutcome<Long> outcome) {
        return ((TypedOutcome.Rejected<Long>) outcome).kind();
    }

    @Test
    void aRemovedCommandIsRefusedAsSoonAsOneMemberLacksIt() {
        begin(1, first);
        lead(2);
        upgrade(1);

        assertThat(submit(first, new First.Pay(BigDecimal.TEN))).isInstanceOf(TypedOutcome.Rejected.class);
        settle();
        assertThat(simulation.node(1).appliedIndex())
                .isEqualTo(simulation.node(2).appliedIndex());

        restartAll(first);
        assertThat(submit(first, new First.Pay(BigDecimal.TEN)).result()).isEqualTo(10);
    }

    @Test
    void aRollbackUnderAHoldBringsRemovedCommandsBack() {
        begin(1, first);
        settle();
        simulation.leader().holdUpgrade(Duration.ofSeconds(1));
        restartAll(second);
        simulation.leader().holdUpgrade(Duration.ofSeconds(1));
        snapshotAll();
        restartAll(first);

        assertThat(submit(first, new First.Pay(BigDecimal.TEN)).result()).isEqualTo(10);
    }

    @Test
    void aHeldSchemaWaitsForItsRelease() {
        begin(1, first);
        settle();
        simulation.leader().holdUpgrade(Duration.ofSeconds(1));
        snapshotAll();
        restartAll(second);
        assertThatThrownBy(submit(second, new Second.Bonus())::result).hasMessageContaining("the upgrade is held");

        simulation.leader().releaseUpgrade(Duration.ofSeconds(1));
        settle();

        assertThat(submit(second, new Second.Bonus()).result()).isEqualTo(7);
    }

    @Test
    void aClusterThatBeginsWithMixedReleasesHasTheOlderSchema() {
        int newerLeaders = 0;
        for (int seed = 0; seed < 4; seed++) {
            begin(seed, second);
            simulation.node(3).crash();
            start(simulation.node(3), first);
            newerLeaders += simulation.leader().id() == 3 ? 0 : 1;
            settle();

            assertThatThrownBy(submit(second, new Second.Bonus())::result)
                    .hasMessageContaining("member 3 is not upgraded");
            simulation.close();
        }
        assertThat(newerLeaders).isPositive();
    }

    record Narrow(int amount) implements Bank.Change {
        @Override
        public long delta() {
            return amount;
        }
    }

    record Wide(@Alias("amount") long delta) implements Bank.Change {}

    @Test
    void aLeaderThatWasRolledBackRestoresItsSchema() {
        var narrow = Bank.protocol(Narrow.class, isBinary);
        var wide = Bank.protocol(Wide.class, isBinary);
        begin(1, narrow);
        restartAll(wide);
        simulation.node(1).crash();
        start(simulation.node(1), narrow);
        lead(1);

        assertThatThrownBy(submit(wide, new Wide(1L << 40))::result).hasMessageContaining("member 1 is not upgraded");
        assertThat(submit(wide, new Wide(1)).result()).isEqualTo(1);
    }

    @Test
    void aCommandThatLosesARequiredComponentWaitsForTheUpgrade() {
        var before = Bank.protocol(Before.class, isBinary);
        var after = Bank.protocol(After.class, isBinary);
        After book = new After.Book(1, List.of(new Plain(1)));
        upgradeOneOf(before, after);

        assertThat(submit(before, new Before.Book(1, List.of(new Noted(1, "")))))
                .isInstanceOf(TypedOutcome.Rejected.class);
        assertThat(submit(after, book)).isInstanceOf(TypedOutcome.Rejected.class);
        assertThat(submit(before, new Before.Add(1)).result()).isEqualTo(1);

        restartAll(after);
        assertThat(submit(after, book).result()).isEqualTo(2);
    }

    @Test
    void theOnlyCommandCanLoseARequiredComponent() {
        var before = Bank.protocol(Noted.class, isBinary);
        var after = Bank.protocol(Plain.class, isBinary);
        upgradeOneOf(before, after);

        assertThatThrownBy(submit(before, new Noted(1, ""))::result).hasMessageContaining("not upgraded");
        assertThatThrownBy(submit(after, new Plain(1))::result).hasMessageContaining("not upgraded");

        restartAll(after);
        assertThat(submit(after, new Plain(1)).result()).isEqualTo(1);
    }

    private void upgradeOneOf(
            Protocol<? extends Bank.Change, String, Long> before, Protocol<? extends Bank.Change, String, Long> after) {
        begin(1, before);
        lead(2);
        simulation.node(1).crash();
        start(simulation.node(1), after);
        settle();
    }

    @Test
    void aMemberThatMissedABreakingChangeStaysUpAndRefusesItsNextStart() {
        var renamed = Bank.protocol(Bank.RenamedRecord.class, isBinary).withBreakingChange(1);
        begin(1, first);
        stopAll();
        start(simulation.node(2), renamed);
        start(simulation.node(3), renamed);
        simulation.advance(Duration.ofSeconds(70));
        Node older = simulation.node(1);
        start(older, first);
        settle();

        simulation.node(3).crash();
        simulation.advance(Duration.ofSeconds(10));
        assertThat(submit(renamed, new Bank.RenamedRecord.Credit(1)).result()).isEqualTo(1);
        older.crash();
        assertThat(refusal(() -> new Bank<>(first))).hasMessageContaining("Credit");
        start(older, renamed);
        settle();
        assertThat(older.appliedIndex()).isEqualTo(simulation.node(2).appliedIndex());
    }

    @Test
    void aHeldBreakingChangeRejectsCommandsUntilItIsRolledBackOrReleased() {
        var renamed = Bank.protocol(Bank.RenamedRecord.class, isBinary).withBreakingChange(1);
        Bank.RenamedRecord credit = new Bank.RenamedRecord.Credit(1);
        begin(1, first);
        settle();
        simulation.leader().holdUpgrade(Duration.ofSeconds(1));
        restartAll(renamed);

        assertThatThrownBy(submit(renamed, credit)::result).hasMessageContaining("the upgrade is held");
        assertThatThrownBy(submit(first, new First.Deposit(5))::result).hasMessageContaining("the upgrade is held");
        assertThat(balance()).isZero();

        restartAll(first);
        assertThat(submit(first, new First.Deposit(5)).result()).isEqualTo(5);
        snapshotAll();
        restartAll(renamed);
        simulation.leader().releaseUpgrade(Duration.ofSeconds(1));
        settle();
        assertThat(submit(renamed, credit).result()).isEqualTo(6);
    }

    @Test
    void aBreakingChangeNamesTheMembersThatItWaitsFor() {
        var renamed = Bank.protocol(Bank.RenamedRecord.class, isBinary).withBreakingChange(1);
        Bank.RenamedRecord credit = new Bank.RenamedRecord.Credit(1);
        upgradeOneOf(first, renamed);
        for (int leader : List.of(1, 2)) {
            lead(leader);
            assertThatThrownBy(submit(renamed, credit)::result).hasMessageContaining("members 2, 3 are not upgraded");
        }

        simulation.node(1).crash();
        simulation.advance(Duration.ofSeconds(70));
        assertThat(submit(first, new First.Deposit(5)).result()).isEqualTo(5);
    }

    private void upgrade(int id) {
        settle();
        simulation.node(id).crash();
        start(simulation.node(id), second);
        settle();
    }

    private void lead(int id) {
        settle();
        simulation.leader().transferLeadership(id, Duration.ofSeconds(1));
        settle();
        assertThat(simulation.leader().id()).isEqualTo(id);
    }

    @Test
    void aRemovedCommandInTheLogStopsTheNode() {
        begin(1, first);
        submit(first, new First.Pay(BigDecimal.TEN));

        assertThatThrownBy(() -> restartAll(second)).hasMessageContainingAll("fits the schema in the log", "Pay");
    }

    @Test
    void aBreakingChangeWorksOnlyAfterASnapshot() {
        var renamed = Bank.protocol(Bank.RenamedRecord.class, isBinary).withBreakingChange(1);
        begin(1, first);
        submit(first, new First.Deposit(100));
        assertThatThrownBy(() -> restartAll(renamed)).hasMessageContaining("fits the schema in the log");
        simulation.nodes().stream().filter(Node::isUp).forEach(Node::crash);
        simulation.nodes().forEach(node -> start(node, first));
        snapshotAll();

        restartAll(renamed);

        assertThat(submit(renamed, new Bank.RenamedRecord.Credit(1)).result()).isEqualTo(101);
    }

    @Test
    void aSnapshotNamesAChangeOfTheState() {
        begin(1, first);
        submit(first, new First.Deposit(100));
        snapshotAll();
        stopAll();

        assertThat(refusal(() -> SchemaFileTest.machine(first, Integer.class, 0)))
                .hasMessageContaining("the state changed from long to int");

        simulation.nodes().forEach(node -> start(node, first));
        assertThat(balance()).isEqualTo(100);
    }

    @Test
    void aShortNumberAndDeepNestingAreRejected() {
        begin(1, first.withLimits(30, 1000));
        for (String number : List.of("1e999999999", "1e-999999999", "0e1001")) {
            assertThat(submit(first, new First.Pay(new BigDecimal(number)))).isInstanceOf(TypedOutcome.Rejected.class);
            byte[] quoted = "{\"Pay\":{\"amount\":\"%s\"}}".formatted(number).getBytes(UTF_8);
            assertThat(await(client.propose(quoted))).isInstanceOf(TypedOutcome.Rejected.class);
        }
        assertThat(submit(first, nested(11))).isInstanceOf(TypedOutcome.Rejected.class);
        assertThat(submit(first, nested(10)).result()).isEqualTo(1);

        restartAll(first);
        assertThat(submit(first, nested(11)).result()).isEqualTo(2);
        restartAll(first.withLimits(3, 10));
        assertThat(balance()).isEqualTo(2);
    }

    /** Three levels for each. */
    private static First nested(int count) {
        return new First.All(count == 1 ? List.of() : List.of(nested(count - 1)));
    }

    @Test
    void commandsFromBeforeTheFirstSchemaReplayAsTheyWereApplied() {
        var released = Bank.withoutSchema();
        First precise = new First.Pay(new BigDecimal("-1e-2000"));
        begin(1, released);
        submit(released, new First.Deposit(100));
        snapshotAll();
        assertThat(submit(released, precise).result()).isEqualTo(99);
        assertThat(submit(Bank.protocol(First.class, true), new First.Deposit(5)))
                .isInstanceOf(TypedOutcome.Rejected.class);

        restartAll(first);

        assertThat(submit(first, precise)).isInstanceOf(TypedOutcome.Rejected.class);
        assertThat(submit(first, new First.Deposit(1)).result()).isEqualTo(100);
    }

    @Test
    void aRemovedCommandFromBeforeTheFirstSchemaStopsTheNode() {
        var released = Bank.withoutSchema();
        begin(1, released);
        submit(released, new First.Pay(BigDecimal.TEN));
        stopAll();
        simulation
                .nodes()
                .forEach(node -> node.start(node.options().snapshots(null).stateMachine(() -> new Bank<>(first))));

        for (var changed : List.of(
                second, Bank.protocol(Bank.RenamedRecord.class, isBinary).withBreakingChange(1))) {
            assertThatThrownBy(() -> restartAll(changed)).hasMessageContainingAll("fits the schema in the log", "Pay");
            simulation.nodes().stream().filter(Node::isUp).forEach(Node::crash);
            simulation.nodes().forEach(node -> start(node, first));
            assertThat(balance()).isEqualTo(10);
        }
    }

    @Test
    void theFirstCommandOfANewClusterHasASchemaAlthoughAMemberIsMissing() {
        begin(1, first);
        simulation.node(3).crash();
        Operation call = simulation
                .client(simulation.leader().id())
                .propose(first.encodeCommand(new First.Pay(new BigDecimal("1e999999999"))));

        assertThat(await(call)).isInstanceOf(TypedOutcome.Rejected.class);
    }

    /** The snapshots have the cluster's version, so node 3 is known to understand schemas. */
    @Test
    void theFirstSchemaDoesNotWaitForAMemberThatIsDown() {
        var binary = Bank.protocol(First.class, true);
        begin(1, Bank.withoutSchema());
        submit(Bank.withoutSchema(), new First.Deposit(100));
        snapshotAll();
        stopAll();
        start(simulation.node(1), first);
        start(simulation.node(2), first);
        simulation.advance(Duration.ofSeconds(5));
        assertThat(submit(binary, new First.Deposit(1)).result()).isEqualTo(101);

        start(simulation.node(3), first);
        settle();

        assertThat(submit(binary, new First.Deposit(1)).result()).isEqualTo(102);
    }

    /** Its schema takes several entries. */
    record Large(long delta, Optional<Samples.Sample> sample) implements Bank.Change {}

    @Test
    void theCodecChangesNodeByNodeUnderLoadAndFaults() {
        var protocols = List.of(Bank.protocol(Large.class, isBinary), Bank.protocol(Large.class, !isBinary));
        assertThat(Objects.requireNonNull(
                                protocols.getFirst().newGate(Long.class).ownSchema())
                        .text())
                .hasSizeGreaterThan(NodeOptions.DEFAULT.limits().maxCommandLength());
        for (int seed = 0; seed < SEEDS; seed++) {
            begin(seed, protocols.getFirst());
            settle();
            Random random = new Random(seed);
            List<Operation> calls = new ArrayList<>();
            for (int round = 0; round < 12; round++) {
                Node node = random.nextBoolean() ? simulation.leader() : simulation.node(1 + random.nextInt(3));
                simulation.node(1 + random.nextInt(3)).takeSnapshot();
                for (int i = 0; i < 10; i++) {
                    calls.add(client.propose(protocols.get(i % 2).encodeCommand(new Large(1, Optional.empty()))));
                    simulation.advance(Duration.ofNanos(random.nextInt(2_000_000)));
                }
                node.powerCut();
                simulation.advance(Duration.ofMillis(random.nextInt(500)));
                start(node, protocols.get(random.nextInt(2)));
                simulation.await(calls.getLast());
            }

            assertThat(calls)
                    .as("seed %d", seed)
                    .map(call -> await(call).result())
                    .doesNotHaveDuplicates();
            settle();
            assertThat(balance()).isEqualTo(calls.size());
            assertThat(client.messages()).map(first::decodeMessage).isNotEmpty().isSorted();
            simulation.close();
        }
    }

    private void begin(long seed, Protocol<? extends Bank.Change, String, Long> protocol) {
        simulation = new Simulation(seed, SimulationOptions.of(3).stateMachine(() -> new Bank<>(protocol)));
        client = simulation.remoteClient();
    }

    private static void start(Node node, Protocol<? extends Bank.Change, String, Long> protocol) {
        assertThat(node.start(node.options().stateMachine(() -> new Bank<>(protocol))))
                .isTrue();
    }

    private @Nullable Throwable refusal(Supplier<StateMachine> changed) {
        Node node = simulation.node(1);
        assertThat(node.start(node.options().stateMachine(changed)))
                .as("started")
                .isFalse();
        return node.failure();
    }

    private void settle() {
        simulation.leader();
        simulation.advance(Duration.ofSeconds(1));
    }

    private void snapshotAll() {
        settle();
        simulation.nodes().forEach(Node::takeSnapshot);
        settle();
    }

    private void stopAll() {
        settle();
        simulation.nodes().forEach(Node::crash);
    }

    private void restartAll(Protocol<? extends Bank.Change, String, Long> protocol) {
        stopAll();
        simulation.nodes().forEach(node -> start(node, protocol));
        settle();
    }

    private <C> TypedOutcome<Long> submit(Protocol<C, String, Long> protocol, C command) {
        return await(client.propose(protocol.encodeCommand(command)));
    }

    private long balance() {
        return await(client.query(first.encodeQuery(""))).result();
    }

    private TypedOutcome<Long> await(Operation operation) {
        return first.decode(simulation.await(operation).requireOutcome());
    }
}
