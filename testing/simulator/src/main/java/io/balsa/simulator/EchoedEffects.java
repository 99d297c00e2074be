package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Effects;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachineSchema;
import io.balsa.internal.statemachine.LostTimers;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.WholeEvent;
import io.balsa.internal.wire.FeedEvent;
import io.balsa.internal.wire.StoredEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Two instances of a state machine are given the same commands. What the first one does is done; the second one hears the same of it. */
final class EchoedEffects {
    private final Simulation simulation;
    private final Node node;
    private final Effects real;
    private final Consumer<String> onSchema;
    private final Transcript transcript;
    private final Deque<Boolean> answers = new ArrayDeque<>();
    /** The sessions that the first instance has evicted, and the second not yet. */
    private final TreeSet<Long> stillListed = new TreeSet<>();
    /** The changes of timers that the first instance has made, and the second not yet. */
    private final Deque<TimerChange> timerChanges = new ArrayDeque<>();

    // Hashes of all that each instance has done.
    private long ofFirst;
    private long ofSecond;

    /** Of the input that is being applied; 0 between inputs. */
    long index;

    long timeMs;

    /** By the first instance, for that input. */
    final List<CommandFeed.Event> published = new ArrayList<>();

    /** What the observers hear of the open transaction once it has succeeded; null outside one. */
    private @Nullable List<Runnable> heldReports;

    /** Before the first effect of the last transaction; null if it had none. */
    private @Nullable EngineState beforeEffects;

    private record TimerChange(long timer, long deadlineBeforeMs) {}

    EchoedEffects(Simulation simulation, Node node, Effects real, Transcript transcript, Consumer<String> onSchema) {
        this.onSchema = onSchema;
        this.simulation = simulation;
        this.node = node;
        this.real = real;
        this.transcript = transcript;
    }

    /** For the instance that is called first. @param underTest that instance, if it must handle its timers */
    Effects first(@Nullable StateMachine underTest) {
        return new First(underTest);
    }

    /** A transaction begins. */
    void holdReports() {
        heldReports = new ArrayList<>();
        beforeEffects = null;
    }

    /** @return whether the transaction has had an effect */
    boolean endHolding(boolean hasSucceeded) {
        if (hasSucceeded) {
            Objects.requireNonNull(heldReports).forEach(Runnable::run);
        }
        heldReports = null;
        return beforeEffects != null;
    }

    /** The engine has undone the effects of the last transaction. */
    void reportRollback() {
        if (beforeEffects != null) {
            simulation
                    .observers()
                    .onRollback(node, service().applyingIndex(), beforeEffects, EngineState.of(service()));
        }
    }

    private Service service() {
        return Objects.requireNonNull(node.host().process()).loop().service();
    }

    private void beforeEffect() {
        if (heldReports != null && beforeEffects == null) {
            beforeEffects = EngineState.of(service());
        }
    }

    private void report(Runnable toObservers) {
        if (heldReports == null) {
            toObservers.run();
        } else {
            heldReports.add(toObservers);
        }
    }

    /** The same for bytes that are valid only now. */
    private void report(DirectBuffer bytes, int offset, int length, Consumer<DirectBuffer> toObservers) {
        UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
        copy.putBytes(0, bytes, offset, length);
        report(() -> toObservers.accept(copy));
    }

    private final class First extends WithSchema {
        private final @Nullable StateMachine underTest;

        First(@Nullable StateMachine underTest) {
            this.underTest = underTest;
        }

        @Override
        public void checkCommandsWith(Consumer<Command> check) {
            real.checkCommandsWith(check);
        }

        @Override
        public void schedule(long timer, long atMs) {
            beforeEffect();
            ofFirst = fold(ofFirst, timer, atMs);
            TimerChange change = new TimerChange(timer, real.deadlineMs(timer));
            real.schedule(timer, atMs);
            timerChanges.add(change);
            if (underTest != null && !LostTimers.isHandledBy(underTest)) {
                throw new AssertionError(LostTimers.describe(underTest, timer));
            }
        }

        @Override
        public long deadlineMs(long timer) {
            return real.deadlineMs(timer);
        }

        @Override
        public boolean cancel(long timer) {
            beforeEffect();
            ofFirst = fold(ofFirst, timer, -1);
            TimerChange change = new TimerChange(timer, real.deadlineMs(timer));
            boolean wasPending = real.cancel(timer);
            timerChanges.add(change);
            return told(wasPending);
        }

        @Override
        public boolean send(long session, DirectBuffer message, int offset, int length) {
            beforeEffect();
            return onSend(session, message, offset, length, real.send(session, message, offset, length));
        }

        /** One call of the engine, which stores the message once. The second instance sends it to each session. */
        @Override
        public int sendToAllSessions(DirectBuffer message, int offset, int length) {
            beforeEffect();
            int count = real.sendToAllSessions(message, offset, length);
            for (long session = nextSession(0); session != 0; session = nextSession(session)) {
                onSend(session, message, offset, length, true);
            }
            return count;
        }

        private boolean onSend(long session, DirectBuffer message, int offset, int length, boolean isSent) {
            ofFirst = fold(ofFirst, session, Transcript.hashOf(message, offset, length));
            if (isSent) {
                report(message, offset, length, bytes -> {
                    simulation.hearing.onSend(node, session, bytes, 0, length, index);
                    transcript.onMessage(session, bytes, 0, length);
                });
            }
            return told(isSent);
        }

        @Override
        public void publish(String topic, DirectBuffer event, int offset, int length) {
            beforeEffect();
            real.publish(topic, event, offset, length);
            ofFirst = foldEvent(ofFirst, topic, event, offset, length);
            WholeEvent copy = WholeEvent.copyOf(topic, index, timeMs, event, offset, length);
            if (heldReports == null) {
                // Events that are rolled back are never written, so those of a transaction are not judged.
                node.storage().eventFiles().onPublished(StoredEvent.EVENT + FeedEvent.LENGTH + topic.length() + length);
            }
            report(() -> {
                simulation.observers().onPublish(node, topic, copy.buffer(), 0, length);
                published.add(copy);
                transcript.onEvent(copy);
            });
        }

        @Override
        public long nextSession(long after) {
            long next = real.nextSession(after);
            if (index != 0 && real.canManageSessions()) {
                report(() -> simulation.observers().onNextSession(node, after, next, index));
            }
            return next;
        }

        @Override
        public boolean endSession(long session) {
            beforeEffect();
            ofFirst = fold(ofFirst, session, -2);
            boolean wasOpen = real.endSession(session);
            if (wasOpen) {
                stillListed.add(session);
                report(() -> simulation.observers().onEviction(node, session, index));
            }
            return wasOpen;
        }
    }

    /** Whether both instances have set the same timers, sent the same messages, published the same events and ended the same sessions. */
    boolean agree() {
        return ofFirst == ofSecond;
    }

    private static long fold(long hash, long subject, long detail) {
        return (hash * 31 + subject + 1) * 0x9E3779B97F4A7C15L + detail;
    }

    private static long foldEvent(long hash, String topic, DirectBuffer event, int offset, int length) {
        return fold(fold(hash, topic.hashCode(), -3), length, Transcript.hashOf(event, offset, length));
    }

    private boolean told(boolean answer) {
        answers.add(answer);
        return answer;
    }

    /** For the other one. */
    Effects second() {
        return new Second();
    }

    private final class Second extends WithSchema {
        @Override
        public void schedule(long timer, long atMs) {
            ofSecond = fold(ofSecond, timer, atMs);
            timerChanges.poll();
        }

        @Override
        public long deadlineMs(long timer) {
            for (TimerChange ahead : timerChanges) {
                if (ahead.timer() == timer) {
                    return ahead.deadlineBeforeMs();
                }
            }
            return real.deadlineMs(timer);
        }

        @Override
        public boolean cancel(long timer) {
            ofSecond = fold(ofSecond, timer, -1);
            timerChanges.poll();
            return !answers.isEmpty() && answers.remove();
        }

        @Override
        public boolean send(long session, DirectBuffer message, int offset, int length) {
            ofSecond = fold(ofSecond, session, Transcript.hashOf(message, offset, length));
            return !answers.isEmpty() && answers.remove();
        }

        @Override
        public void publish(String topic, DirectBuffer event, int offset, int length) {
            ofSecond = foldEvent(ofSecond, topic, event, offset, length);
        }

        @Override
        public long nextSession(long after) {
            long next = real.nextSession(after);
            Long evicted = stillListed.higher(after);
            return evicted != null && (next == 0 || evicted < next) ? evicted : next;
        }

        @Override
        public boolean endSession(long session) {
            ofSecond = fold(ofSecond, session, -2);
            return stillListed.remove(session);
        }
    }

    /** Both instances have the same schema. */
    private abstract class WithSchema implements Effects {
        @Override
        public boolean declareSchema(StateMachineSchema schema) {
            boolean isStored = real.declareSchema(schema);
            if (isStored) {
                onSchema.accept(schema.text());
            }
            return isStored;
        }

        @Override
        public boolean canManageSessions() {
            return real.canManageSessions();
        }

        @Override
        public int versionInForce() {
            return real.versionInForce();
        }

        @Override
        public String upgradeObstacle() {
            return real.upgradeObstacle();
        }

        @Override
        public boolean emptiesUndecodableEvents() {
            return real.emptiesUndecodableEvents();
        }

        @Override
        public boolean isRaisingVersion() {
            return real.isRaisingVersion();
        }

        @Override
        public @Nullable String schemaInForce() {
            return real.schemaInForce();
        }
    }
}
