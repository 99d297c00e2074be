package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.CommandStream;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.UndoableState;
import io.balsa.codec.EntryType;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.SessionMessage;
import io.balsa.node.StateMachineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Rule 18: the effects of an input that throws are undone, and those of any other are the same as without a transaction. */
class TransactionTest {
    private static final int BUDGET = 16 * 1024;
    private static final UnsafeBuffer BYTES = new UnsafeBuffer(new byte[2048]);
    private static final SessionConfig USUAL = SessionConfig.DEFAULT;
    private static final SessionConfig CONFIG = new SessionConfig(
            USUAL.timeoutNs(),
            USUAL.maxOpen(),
            USUAL.maxCommands(),
            USUAL.maxResultBytes(),
            new SessionConfig.Messages(1024, USUAL.messages().queueBytes(), BUDGET),
            0);

    /** Runs a script for each command and timer. */
    private static final class Machine implements StateMachine, UndoableState {
        final List<Long> fired = new ArrayList<>();
        Runnable onCommand = () -> {};
        Runnable onTimer = () -> {};
        private final boolean isUndoable;

        Machine(boolean isUndoable) {
            this.isUndoable = isUndoable;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putByte(CommandStream.REJECTED);
            onCommand.run();
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            fired.add(timer);
            onTimer.run();
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        @Override
        public StateSnapshot snapshot() {
            return _ -> {};
        }

        @Override
        public @Nullable UndoableState undoableState() {
            return isUndoable ? this : null;
        }

        @Override
        public Object begin() {
            return this;
        }

        @Override
        public boolean rollBack(Object before, Exception cause) {
            return true;
        }

        @Override
        public void end() {}
    }

    private static final class Replica implements Outbox {
        final Machine machine;
        final Service service;
        final LogFixture log;
        final List<String> events = new ArrayList<>();
        final List<String> told = new ArrayList<>();
        final long[] sessions;

        Replica(boolean isUndoable, int version) {
            machine = new Machine(isUndoable);
            service = Service.of(machine, CONFIG);
            log = new LogFixture(service);
            service.sendTo(this);
            service.raiseVersion(version);
            service.feed().onRestored(1);
            service.feed()
                    .events()
                    .recordTo(new ListedEvents(events, event -> event.kind + " " + event.index + "/" + event.number));
            log.machine.keepDigest(true);
            sessions = LongStream.generate(log::openSession).limit(40).toArray();
        }

        String apply(Consumer<Effects> script) {
            machine.onCommand = () -> script.accept(service.effects());
            return log.apply(log.entry(EntryType.COMMAND, 0, 0, new UnsafeBuffer(new byte[1])))
                    .getFirst();
        }

        List<Object> all() throws IOException {
            return List.of(
                    events,
                    told,
                    machine.fired,
                    log.machine.digest(),
                    log.machine.takeEntryDigest(),
                    service.feed().events().quietFrom(),
                    service.hasEvictions(),
                    Arrays.toString(log.sessionBytes()));
        }

        @Override
        public void send(long session, SessionMessage message, boolean isToCaller) {
            told.add(message.length() + " bytes as " + message.number() + " to " + session);
        }

        @Override
        public void broadcast(SessionMessage message, boolean isGap) {
            told.add(isGap ? "gap to all" : message.length() + " bytes to all");
        }

        @Override
        public void skip(long session, long number) {
            told.add("gap as " + number + " to " + session);
        }

        @Override
        public void onSessionsChanged() {}
    }

    private final Replica replica = new Replica(true, RuleVersions.ROLLBACKS);
    private final Replica plain = new Replica(false, RuleVersions.ROLLBACKS);

    /** @return what the engine answered */
    private List<Object> haveEffects(Effects effects, long seed, long nowMs) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Object> answers = new ArrayList<>();
        for (int left = random.nextInt(8); left > 0; left--) {
            long timer = random.nextInt(12);
            long session = replica.sessions[random.nextInt(replica.sessions.length)];
            switch (random.nextInt(7)) {
                case 0, 1 -> effects.schedule(timer, nowMs + random.nextInt(4) * 2L);
                case 2 -> answers.add(effects.cancel(timer));
                case 3 -> answers.add(effects.send(session, BYTES, 0, random.nextInt(1100)));
                case 4 -> answers.add(effects.sendToAllSessions(BYTES, 0, random.nextInt(1100)));
                case 5 -> effects.publish("t", BYTES, 0, random.nextInt(9));
                default -> answers.add(random.nextInt(6) == 0 && effects.endSession(session));
            }
            answers.add(List.of(effects.deadlineMs(timer), effects.nextSession(session - 1)));
        }
        return answers;
    }

    @Test
    void aReplicaThatRollsBackEqualsOneThatRejectsThoseCommands() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        for (int command = 0; command < 600; command++) {
            long seed = random.nextLong();
            long nowMs = replica.log.stamp += random.nextInt(2);
            plain.log.stamp = nowMs;
            if (random.nextBoolean()) {
                String result = replica.apply(effects -> {
                    haveEffects(effects, seed, nowMs);
                    throw new IllegalStateException("a secret");
                });
                plain.apply(_ -> {});
                assertThat(result)
                        .contains(" " + CommandStream.REJECTED_BECAUSE, "java.lang.IllegalStateException")
                        .doesNotContain("secret");
            } else {
                Map<Replica, Object> answers = new HashMap<>();
                for (Replica each : List.of(replica, plain)) {
                    each.apply(effects -> answers.put(each, haveEffects(effects, seed, nowMs)));
                }
                assertThat(answers.get(replica)).isEqualTo(answers.get(plain));
            }
            assertThat(replica.all()).isEqualTo(plain.all());
        }
        assertThat(replica.machine.fired).hasSizeGreaterThan(50);
        assertThat(replica.service.sessions()).isBetween(1, 39);
        assertThat(replica.service.rollbacks().count()).isBetween(250L, 350L);
    }

    @Test
    void aTimerThatThrowsHasFiredAndDiffersFromOneThatDoesNothing() {
        replica.machine.onTimer = () -> {
            replica.service.effects().schedule(1, 500);
            replica.service.effects().publish("t", BYTES, 0, 1);
            throw new IllegalStateException();
        };
        for (Replica each : List.of(replica, plain)) {
            each.apply(effects -> effects.schedule(1, 200));
            each.log.stamp = 200;
            each.apply(effects -> effects.publish("t", BYTES, 0, 1));
        }

        assertThat(replica.service.pendingTimers()).isZero();
        assertThat(replica.events).isEqualTo(plain.events).containsExactly("TIMER 43/1", "PUBLISHED 43/2");
        assertThat(replica.log.machine.digest()).isNotEqualTo(plain.log.machine.digest());
        assertThat(replica.log.machine.takeEntryDigest()).isNotEqualTo(plain.log.machine.takeEntryDigest());
    }

    @Test
    void messagesBeyondTheBudgetAreGapsWithTheSameNumbers() throws IOException {
        for (Replica each : List.of(replica, plain)) {
            each.apply(effects -> {
                for (int i = 0; i < 1000; i++) {
                    effects.send(each.sessions[i % 3], BYTES, 0, 1000);
                    effects.sendToAllSessions(BYTES, 0, 10);
                    effects.endSession(i == 500 ? each.sessions[1] : 0);
                }
            });
        }

        assertThat(replica.told).hasSameSizeAs(plain.told).startsWith(plain.told.getFirst());
        assertThat(replica.told).filteredOn(line -> line.startsWith("1000 ")).hasSizeBetween(12, BUDGET / 1000);
        assertThat(replica.log.sessionBytes()).isEqualTo(plain.log.sessionBytes());
        assertThat(replica.log.machine.digest()).isEqualTo(plain.log.machine.digest());
    }

    @Test
    void anExceptionStopsAClusterOfAnEarlierVersion() {
        assertStops(new Replica(true, RuleVersions.ROLLBACKS - 1), _ -> {
            throw new IllegalStateException();
        });
    }

    @Test
    void anErrorStopsTheReplicaAlsoInsideAnException() {
        assertStops(replica, _ -> {
            throw new StackOverflowError();
        });
        assertStops(new Replica(true, RuleVersions.ROLLBACKS), _ -> {
            throw new CompletionException(new OutOfMemoryError());
        });
    }

    @Test
    void aFailureOfTheStoreOfEventsStopsTheReplica() {
        replica.service.feed().events().recordTo(new ListedEvents(replica.events, _ -> {
            throw new IllegalStateException("broken");
        }));

        assertStops(replica, effects -> effects.publish("t", BYTES, 0, 1));
    }

    private static void assertStops(Replica stopped, Consumer<Effects> script) {
        assertThatThrownBy(() -> stopped.apply(script)).isInstanceOf(StateMachineException.class);
    }
}
