package io.balsa.simulator;

import io.balsa.api.Command.Returns;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine.Encoding;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachineCalls;
import io.balsa.config.LimitsConfig;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.DeclaredReplies;
import io.balsa.internal.statemachine.DrivenReplica;
import io.balsa.node.StateMachineException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs a state machine in a unit test, with the code of a replica but without threads, files or a network. Every call is complete when it
 * returns, and nothing needs closing. One thread.
 *
 * <p>An exception of a command, a timer or a session event is thrown as a {@link StateMachineException}, and stops the driver, unless the test
 * {@linkplain #expectRollbacks expects} it.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results and messages
 */
public final class TestDriver<C, Q, R> {
    private final Encoding<C, Q, R> protocol;
    private final DrivenReplica replica;

    private TestDriver(Encoding<C, Q, R> protocol, DrivenReplica replica) {
        this.protocol = protocol;
        this.replica = replica;
    }

    /**
     * Drives a state machine with bytes, under the default limits of a node.
     *
     * @param stateMachines returns a new instance each time
     */
    public static TestDriver<byte[], byte[], byte[]> of(Supplier<? extends StateMachine> stateMachines) {
        return of(new Bytes(), stateMachines);
    }

    /** As {@link #of(Supplier)}, with other limits on the lengths of commands, results and messages. */
    public static TestDriver<byte[], byte[], byte[]> of(
            Supplier<? extends StateMachine> stateMachines, LimitsConfig limits, SessionConfig sessions) {
        return of(new Bytes(), stateMachines, limits, sessions);
    }

    /** As {@link #of(Supplier)}, for a typed state machine and its {@code Protocol}. */
    public static <C, Q, R> TestDriver<C, Q, R> of(
            Encoding<C, Q, R> protocol, Supplier<? extends StateMachine> stateMachines) {
        return of(protocol, stateMachines, LimitsConfig.builder().build(), SessionConfig.DEFAULT);
    }

    /** As {@link #of(Supplier, LimitsConfig, SessionConfig)}, for a typed state machine and its {@code Protocol}. */
    public static <C, Q, R> TestDriver<C, Q, R> of(
            Encoding<C, Q, R> protocol,
            Supplier<? extends StateMachine> stateMachines,
            LimitsConfig limits,
            SessionConfig sessions) {
        return new TestDriver<>(protocol, new DrivenReplica(stateMachines, limits, sessions));
    }

    /** As {@link Session#submit}, in the driver's own {@link #session}. */
    public R submit(C command) {
        return session().submit(command);
    }

    /**
     * Answers a read without a caller. What the state machine throws is passed on, and the driver remains usable.
     *
     * @throws AssertionError if the query changes the state
     */
    public R query(Q query) {
        return protocol.resultOf(replica.query(null, protocol.encodeQuery(query)));
    }

    /** As {@link Session#execute}, in the driver's own {@link #session}. */
    public <T extends R> T execute(Returns<T> command) {
        return session().execute(command);
    }

    /** As {@link #query}, for a query that declares its reply. */
    public <T extends R> T ask(Returns<T> query) {
        return declared(query, this::query);
    }

    @SuppressWarnings("unchecked")
    private <X, T extends R> T declared(Returns<T> call, Function<X, R> send) {
        var _ = DeclaredReplies.of(call); // refuses what a client refuses
        R reply = send.apply((X) call);
        DeclaredReplies.check(call, reply); // only a typed state machine checks this itself
        return (T) reply;
    }

    /** As {@link Session#calls}, in the driver's own {@link #session}. {@code PROTOCOL.client(driver.calls())} is a typed client. */
    public StateMachineCalls calls() {
        return session().calls();
    }

    /** As {@link Session#messages}, of the driver's own {@link #session}. */
    public List<R> messages() {
        return session().messages();
    }

    /**
     * All events that the state machine has {@linkplain io.balsa.api.Effects#publish published}, in order, and none again after a restart. Decode
     * typed ones with their {@code EventType}, as a reader of the feed does.
     */
    public List<CommandFeed.Event> events() {
        return List.copyOf(replica.events);
    }

    /**
     * From now on, a typed state machine that throws an exception of that type is rolled back as on a node, and a command is then rejected.
     * Any other exception still stops the driver.
     *
     * @throws IllegalStateException if a part of the state cannot be rolled back
     */
    public void expectRollbacks(Class<? extends Exception> type) {
        replica.expectRollbacks(type);
    }

    /** The {@linkplain #expectRollbacks expected} exceptions so far, in order, and none again after a restart. */
    public List<Exception> rollbacks() {
        return List.copyOf(replica.rollbacks);
    }

    /** The driver's own session, which opens at its first use. */
    public Session session() {
        return new Session(replica.ownClient());
    }

    /** Opens the session of another client. */
    public Session openSession() {
        return new Session(replica.open(null));
    }

    /** Opens the session of an authenticated client. The state machine sees it as the caller; its role is not enforced. */
    public Session openSession(Identity caller) {
        return new Session(replica.open(caller));
    }

    /** The cluster time. It begins at 2000-01-01T00:00:00Z, and stands still between calls. */
    public Instant now() {
        return replica.now();
    }

    /** Moves the cluster time forward. Each timer fires at its own deadline, including those that are set meanwhile. */
    public void advance(Duration duration) {
        replica.advance(duration);
    }

    /**
     * Sets the cluster time back, as an operator does after a wrong clock. The timers are adjusted, and {@link StateMachine#onTimeReset} is called.
     *
     * @param keepDeadlines true: timers keep their absolute deadlines; false: they keep their remaining time
     * @throws IllegalArgumentException unless the time is before {@link #now}
     */
    public void resetClusterTime(Instant to, boolean keepDeadlines) {
        replica.resetClusterTime(to, keepDeadlines);
    }

    /**
     * Writes a snapshot, verifies it as a node does, and continues with a new instance that restores it. Sessions and timers remain.
     * While a new type of state is {@linkplain #holdUpgrade held}, a node takes no snapshot, so the new instance replays the log.
     *
     * @throws AssertionError if the snapshot cannot be written or restored, if the state hash differs afterwards, or if a typed state
     *     holds a mutable collection or array twice
     */
    public void restart() {
        replica.restart();
    }

    /**
     * As {@link #restart}, into another release, whose version and schema then come into force.
     *
     * <p>In a rolling upgrade, the replicas restore snapshots of different ages. So a second instance of that release replays the commands
     * since the last restart or upgrade, and must reach the same state hash.
     *
     * @throws AssertionError if it does not, or a node of that release would refuse the data. The earlier release then continues
     */
    public void upgrade(Supplier<? extends StateMachine> release) {
        replica.upgrade(release);
    }

    /**
     * As {@link #upgrade(Supplier)}, for a release with another {@code Protocol}.
     *
     * @return a driver of the same state with the new types. This one and its sessions go on as clients that were not upgraded
     */
    public <C2, Q2, R2> TestDriver<C2, Q2, R2> upgrade(
            Encoding<C2, Q2, R2> nextProtocol, Supplier<? extends StateMachine> release) {
        upgrade(release);
        return new TestDriver<>(nextProtocol, replica);
    }

    /** Keeps the present version and schema in force through later upgrades, as {@code balsa upgrade hold} does, to test a rollback. */
    public void holdUpgrade() {
        replica.hold(true);
    }

    /** Ends {@link #holdUpgrade}: the version and schema of the running release come into force. */
    public void releaseUpgrade() {
        replica.hold(false);
    }

    /** The session of one client. It stays open, however much time passes, until the test or the state machine ends it. */
    public final class Session {
        private final DrivenReplica.Client client;

        private Session(DrivenReplica.Client client) {
            this.client = client;
        }

        /** The id that the state machine sees. */
        public long id() {
            return client.id;
        }

        /**
         * Applies a command, and returns its result.
         *
         * @throws IllegalArgumentException if it is too long, or a typed state machine rejects it
         * @throws IllegalStateException if the session has ended, or the command was applied and its result is too long
         */
        public R submit(C command) {
            return protocol.resultOf(replica.submit(client, protocol.encodeCommand(command)));
        }

        /** As {@link TestDriver#query}, with this session's caller. */
        public R query(Q query) {
            return protocol.resultOf(replica.query(client.caller, protocol.encodeQuery(query)));
        }

        /** As {@link #submit}, for a command that declares its reply. Another reply fails the test. */
        public <T extends R> T execute(Returns<T> command) {
            return declared(command, this::submit);
        }

        /** As {@link #query}, for a query that declares its reply. */
        public <T extends R> T ask(Returns<T> query) {
            return declared(query, this::query);
        }

        /**
         * Stands in for a node or client, to test the code that calls one. Every form of call works, and is applied before it returns. A
         * rejection is an outcome, as on a node. An exception that {@link #submit} or {@link #query} would pass on is thrown by the call, as is
         * one from a callback. Several threads may call at once, as long as none uses the driver's other methods meanwhile.
         */
        public StateMachineCalls calls() {
            return replica.calls(client);
        }

        /** All messages that this session has received, in order. */
        public List<R> messages() {
            return client.messages.stream().map(protocol::decodeMessage).toList();
        }

        /** How many messages to this session were longer than their limit. A listener is told of a gap in place of each. */
        public int missedMessages() {
            return client.missed;
        }

        /** False once the test has ended the session, or the state machine has evicted it. */
        public boolean isOpen() {
            return replica.isOpen(client);
        }

        /** Ends the session with the reason {@code CLOSED}. */
        public void close() {
            replica.close(client);
        }

        /** Ends the session with the reason {@code EXPIRED}, which takes one millisecond of cluster time. */
        public void expire() {
            replica.expire(client);
        }
    }

    private static final class Bytes implements Encoding<byte[], byte[], byte[]> {
        @Override
        public byte[] encodeCommand(byte[] command) {
            return command;
        }

        @Override
        public byte[] encodeQuery(byte[] query) {
            return query;
        }

        @Override
        public byte[] resultOf(Outcome outcome) {
            return outcome.asBytes();
        }

        @Override
        public byte[] decodeMessage(byte[] message) {
            return message.clone();
        }
    }
}
