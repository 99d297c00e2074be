package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.StateSnapshot;
import io.balsa.codec.EntryType;
import io.balsa.internal.statemachine.OfflineApplier;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.StoredSchemas;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.typed.internal.table.Shapes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever its hints do, a state machine has the results, hashes and snapshots of one that has none. */
class PrefetchTest {
    private static final int ACCOUNTS = 300;
    private static final Protocol<Change, String, String> PROTOCOL =
            Protocol.binary(Change.class, String.class, String.class);

    /** An amount of 0 removes the account. */
    record Change(long number, UUID id, int amount) {
        static Change of(long number, int amount) {
            return new Change(number, new UUID(number * 0x9E3779B97F4A7C15L, ~number), amount);
        }
    }

    record Account(String name, long balance) {}

    record Owned(String owner, long number) {}

    record Book(Table<Long, Long> totals, Table<UUID, Account> accounts, Table<Owned, Integer> owned, long changes) {}

    private static class Plain extends TypedStateMachine<Change, String, String, Book> {
        final transient List<Change> applied = new ArrayList<>();

        Plain() {
            super(PROTOCOL, Book.class, new Book(new Table<>(), new Table<>(), new Table<>(), 0));
        }

        @Override
        protected String apply(Change change, Command entry) {
            applied.add(change);
            // Here, because a restore makes new tables.
            Stream.of(state.totals, state.accounts, state.owned).forEach(Shapes::asLarge);
            state = new Book(state.totals, state.accounts, state.owned, state.changes + 1);
            Owned key = new Owned("owner", change.number);
            if (change.amount == 0) {
                return state.totals.remove(change.number) + " " + state.accounts.remove(change.id) + " "
                        + state.owned.remove(key);
            }
            Account opened = new Account("n".repeat(change.amount), change.amount);
            return state.totals.merge(change.number, (long) change.amount, Long::sum) + " "
                    + state.accounts.merge(
                            change.id,
                            opened,
                            (old, _) -> new Account(
                                    change.amount % 5 == 0 ? opened.name : old.name, old.balance + change.amount))
                    + " " + state.owned.put(key, change.amount) + " " + state.accounts.get(change.id);
        }

        @Override
        protected String query(String query) {
            return "";
        }

        void announce(Change change) {
            state.totals.prefetch(change.number);
            state.accounts.prefetch(change.id);
            state.owned.prefetch(new Owned("owner", change.number));
        }
    }

    private static final class Helpful extends Plain {
        final transient List<Change> hinted = new ArrayList<>();

        @Override
        protected void prefetch(Change change) {
            hinted.add(change);
            announce(change);
        }
    }

    private static final class Erratic extends Plain {
        private final transient SplittableRandom random;
        private transient int faults;

        Erratic(SplittableRandom random) {
            this.random = random;
        }

        @Override
        protected void prefetch(Change change) {
            switch (random.nextInt(5)) {
                case 0 -> state.accounts.prefetch(null);
                case 1 -> announce(Change.of(random.nextLong(-ACCOUNTS, 2 * ACCOUNTS), 1));
                case 2 -> List.of(change, change, Change.of(change.number, 1)).forEach(this::announce);
                default -> announce(change);
            }
            if (random.nextInt(40) == 0) {
                misbehave(change);
            }
        }

        @SuppressWarnings("unchecked")
        private void misbehave(Change change) {
            switch (faults++ % 8) {
                case 0 -> throw new IllegalArgumentException("a faulty hint");
                case 1 -> throw new StackOverflowError();
                case 2 -> state.totals.put(change.number, -1L);
                case 3 -> state.accounts.clear();
                case 4 -> state = new Book(new Table<>(), state.accounts, state.owned, -1);
                case 5 -> effects().schedule(1, 1);
                case 6 -> sendToAllSessions("from a hint");
                default -> ((Table<Object, ?>) (Table<?, ?>) state.accounts).prefetch("of another class");
            }
        }
    }

    /** A state machine behind the engine's path for entries. */
    private static final class Replica {
        final Plain machine;
        final OfflineApplier applier;

        Replica(Plain machine) {
            this.machine = machine;
            applier = new OfflineApplier(Service.of(machine), 1 << 16);
            String schema =
                    Objects.requireNonNull(applier.service.schemas().own()).text();
            UnsafeBuffer payload = new UnsafeBuffer(new byte[1 + schema.length()]);
            payload.putByte(0, (byte) (StoredSchemas.FIRST_PART | StoredSchemas.LAST_PART));
            payload.putStringWithoutLengthAscii(1, schema);
            applier.apply(entry(EntryType.SCHEMA, payload), Long.MAX_VALUE);
        }

        private EntryFrame entry(EntryType type, DirectBuffer payload) {
            UnsafeBuffer bytes = new UnsafeBuffer(new byte[EntryFrame.frameLength(payload.capacity())]);
            new EntryFrame.Writer().origin(0, 0, 1).write(bytes, 0, type, applier.index() + 1, 1, payload);
            return new EntryFrame().wrap(bytes, 0);
        }

        /** Returns the results. */
        String apply(List<byte[]> commands) {
            ExpandableArrayBuffer batch = new ExpandableArrayBuffer();
            int end = CommandBatch.HEADER_LENGTH;
            for (byte[] command : commands) {
                batch.putInt(end, command.length, ByteOrder.LITTLE_ENDIAN);
                batch.putBytes(end + CommandBatch.PREFIX_LENGTH, command);
                end += CommandBatch.PREFIX_LENGTH + command.length;
            }
            CommandBatch.seal(batch, 0, end, commands.size(), new Checksum());
            EntryFrame entry = entry(EntryType.COMMAND_BATCH, new UnsafeBuffer(batch, 0, end));
            StringBuilder results = new StringBuilder();
            while (applier.index() < entry.lastIndex()) {
                ResultBlock block = Objects.requireNonNull(applier.step(entry, Long.MAX_VALUE));
                byte[] bytes = new byte[block.length()];
                block.buffer().getBytes(block.offset(), bytes);
                HexFormat.of().formatHex(results, bytes);
            }
            return results.toString();
        }
    }

    @Test
    void aHintNeverChangesAResult() throws IOException {
        compare(1, 120);
    }

    @Test
    @Tag("thorough")
    void aHintNeverChangesAResultWithMoreSeeds() throws IOException {
        for (int seed = 2; seed < 22; seed++) {
            compare(seed, 300);
        }
    }

    private static void compare(int seed, int batches) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        Erratic erratic = new Erratic(random.split());
        List<Replica> replicas =
                Stream.of(new Plain(), new Helpful(), erratic).map(Replica::new).toList();
        for (int round = 0; round < batches / 10; round++) {
            compareDuringASnapshot(replicas, random, round % 3 == 2);
        }
        assertThat(erratic.faults).isGreaterThan(16);
        assertThat(replicas.getLast().applier.service.pendingTimers()).isZero();
    }

    private static void compareDuringASnapshot(List<Replica> replicas, SplittableRandom random, boolean restores)
            throws IOException {
        List<StateSnapshot> snapshots =
                replicas.stream().map(each -> each.machine.snapshot()).toList();
        for (int batch = 0; batch < 10; batch++) {
            List<byte[]> commands = commands(random, 1 + random.nextInt(70));
            assertThat(replicas.stream().map(each -> each.apply(commands)).distinct())
                    .hasSize(1);
            assertThat(replicas.stream()
                            .map(each -> OfflineApplier.stateHash(each.machine))
                            .distinct())
                    .hasSize(1);
        }
        byte[] expected = written(snapshots.getFirst());
        for (StateSnapshot snapshot : snapshots.subList(1, snapshots.size())) {
            assertThat(written(snapshot)).isEqualTo(expected);
        }
        for (Replica replica : restores ? replicas : List.<Replica>of()) {
            replica.machine.restore(new ByteArrayInputStream(expected)).run();
        }
    }

    private static List<byte[]> commands(SplittableRandom random, int count) {
        int removalPercent = random.nextInt(3) * random.nextInt(15);
        return IntStream.range(0, count)
                .mapToObj(_ -> random.nextInt(100) == 0
                        ? new byte[] {(byte) random.nextInt()}
                        : PROTOCOL.encodeCommand(Change.of(
                                random.nextInt(ACCOUNTS),
                                random.nextInt(100) < removalPercent ? 0 : 1 + random.nextInt(40))))
                .toList();
    }

    private static byte[] written(StateSnapshot snapshot) throws IOException {
        try (snapshot) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            snapshot.writeTo(bytes);
            return bytes.toByteArray();
        }
    }

    /** A preview spans entries. Retries among them are not applied, and timers and snapshots come between them. */
    @Test
    void hintsOutlastWhatHappensBetweenEntries() throws IOException {
        assertThat(interrupted(new Helpful())).isEqualTo(interrupted(new Plain()));
    }

    /** Returns the results, hashes and snapshots. */
    private static List<String> interrupted(Plain machine) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        ResultBuffer result = new ResultBuffer(1000);
        List<String> seen = new ArrayList<>();
        StateSnapshot snapshot = machine.snapshot();
        for (int first = 1; first < 2000; first += 20) {
            List<Command> window = IntStream.range(first, first + 20)
                    .mapToObj(index -> entry(index, random.nextInt(ACCOUNTS)))
                    .toList();
            machine.preview(window.iterator());
            for (Command command : window) {
                if (random.nextInt(50) == 0) {
                    seen.add(HexFormat.of().formatHex(written(snapshot)));
                    snapshot = machine.snapshot();
                }
                if (random.nextInt(10) == 0) {
                    // As a timer would, it changes a row without a hint.
                    seen.add(machine.apply(Change.of(random.nextInt(ACCOUNTS), 5 * random.nextInt(6)), command));
                }
                if (random.nextInt(10) != 0) {
                    machine.apply(command, result.reset());
                    seen.add(result.bytes().getStringWithoutLengthAscii(0, result.length()));
                }
            }
            seen.add("hash " + OfflineApplier.stateHash(machine));
        }
        snapshot.close();
        return seen;
    }

    @Test
    void aCommandIsDecodedOnce() {
        Helpful machine = new Helpful();

        new Replica(machine)
                .apply(IntStream.range(0, 70)
                        .mapToObj(number -> PROTOCOL.encodeCommand(Change.of(number, 1)))
                        .toList());

        assertThat(machine.applied)
                .hasSize(70)
                .zipSatisfy(
                        machine.hinted, (applied, hinted) -> assertThat(applied).isSameAs(hinted));
    }

    @Test
    void aDecodedCommandServesOnlyItsIndexAndNotAfterARestore() throws IOException {
        Helpful machine = new Helpful();
        byte[] snapshot = written(machine.snapshot());
        ResultBuffer result = new ResultBuffer(1000);

        machine.preview(
                List.of(entry(2, 1), entry(3, 2), entry(5, 3), entry(6, 4)).iterator());
        machine.apply(entry(1, 10), result.reset());
        machine.apply(entry(3, 2), result.reset());
        machine.apply(entry(4, 11), result.reset());
        machine.restore(new ByteArrayInputStream(snapshot)).run();
        machine.apply(entry(5, 12), result.reset());

        assertThat(machine.applied).map(Change::number).containsExactly(10L, 2L, 11L, 12L);
        assertThat(machine.applied.get(1)).isSameAs(machine.hinted.get(1));
    }

    private static Command entry(long index, long number) {
        DirectBuffer bytes = new UnsafeBuffer(PROTOCOL.encodeCommand(Change.of(number, 1)));
        return new AllocationTest.Entry(index, 1, 0, 0, 0, bytes, 0, bytes.capacity());
    }

    @Test
    void everyMemberGivesHintsAlsoWhileItCatchesUp() {
        List<Helpful> machines = new ArrayList<>();
        SimulationOptions options = SimulationOptions.of(3).stateMachine(() -> {
            machines.add(new Helpful());
            return machines.getLast();
        });
        try (Simulation simulation = new Simulation(1, options.bare())) {
            simulation.useSessions();
            Node leader = simulation.leader();
            Node follower = simulation.node(leader.id() % 3 + 1);
            SimClient client = simulation.client(leader.id());
            simulation.await(client.propose(PROTOCOL.encodeCommand(Change.of(0, 1))));
            simulation.advance(Duration.ofSeconds(1));
            follower.crash();
            List<Operation> calls = IntStream.range(0, 50)
                    .mapToObj(number -> client.propose(PROTOCOL.encodeCommand(Change.of(number, 1))))
                    .toList();
            calls.forEach(simulation::await);
            follower.start();
            simulation.advance(Duration.ofSeconds(2));
            leader.crash();
            leader.start();
            simulation.advance(Duration.ofSeconds(2));

            // One instance of each run that applied the commands: the leader's two, and one of each follower.
            assertThat(machines).filteredOn(each -> !each.hinted.isEmpty()).hasSize(4);
        }
    }
}
