package io.balsa.typed;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TypeInspector;
import io.balsa.api.UndoableState;
import io.balsa.internal.client.DeclaredReplies;
import io.balsa.typed.internal.state.FieldCheck;
import io.balsa.typed.internal.table.ReadOnlyScope;
import io.balsa.typed.internal.table.UndoLog;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StateMachine} that decodes its commands and queries, encodes its replies, and writes and restores snapshots of {@link #state}.
 * The rules of {@link StateMachine} hold: be deterministic, and do not block. Override {@link #onTimer} and the other callbacks of that
 * interface as needed.
 *
 * <p>If the state consists of {@link Table}s and immutable values, each command, timer and session event is a transaction. After an
 * {@link Exception}, every replica undoes its changes and effects, and goes on. With any other state, and after an {@link Error}, every replica stops.
 *
 * <p>A command that cannot be decoded changes nothing, and its caller receives {@link TypedOutcome.Rejected}. The schema of the types is
 * stored with the data, and a node whose types cannot read that data refuses to start.
 *
 * <p>A snapshot holds only {@link #state}. So a subclass is refused if another of its fields is not final, or holds a mutable collection, array
 * or counter, unless that field is {@code transient}.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> replies: the results of commands and queries, and messages
 * @param <S> the state
 */
public abstract class TypedStateMachine<C, Q, R, S> implements StateMachine {
    /**
     * The whole replicated state. Modify it in place, or assign a new value, but never null. Restoring a snapshot replaces it, so keep no
     * part of it in another field.
     */
    protected S state;

    final CommandGate<C> commandGate;

    private final Protocol<C, Q, R> protocol;
    private final StateType<S> stateType;
    private final StateKeeper<S> keeper;
    private final Undo undo = new Undo();
    /** Null unless {@link #prefetch} is overridden. */
    private final @Nullable PreviewedCommands<C> previewed;

    /** Null unless the protocol has events. */
    private final @Nullable EventEncoder<?> events;

    private @Nullable Effects effects;
    private boolean hashesState;
    /** Until {@link #attach}, which copies the state again if a subclass has assigned another. */
    private @Nullable S copiedState;

    /**
     * Creates a state machine with its own copy of an initial state.
     *
     * @throws IllegalArgumentException if the protocol's codecs do not support the state's type, a snapshot cannot hold the initial state, or
     *     the subclass has a mutable field that is not {@code transient}
     */
    protected TypedStateMachine(Protocol<C, Q, R> protocol, Class<S> stateType, S initialState) {
        this(protocol, StateType.of(stateType), initialState);
    }

    /**
     * Creates a state machine that also restores the states of earlier releases, which had other types.
     *
     * @throws IllegalArgumentException also if the state has a conversion, and the protocol has the application's own codecs
     */
    @SuppressWarnings("this-escape") // the keeper reads only the field state
    protected TypedStateMachine(Protocol<C, Q, R> protocol, StateType<S> stateType, S initialState) {
        FieldCheck.checkTypes(getClass(), TypedStateMachine.class);
        this.protocol = protocol;
        this.commandGate = protocol.newGate(stateType);
        this.events = protocol.events == null ? null : new EventEncoder<>(protocol.events, commandGate);
        this.stateType = stateType;
        DualCodec<S> stateCodec = protocol.stateCodec(stateType.current, stateType.revisions.last());
        this.keeper = new StateKeeper<>(stateCodec, () -> state, overridesStateHash());
        this.state = keeper.copyOfInitial(initialState);
        this.copiedState = state;
        keeper.prepareSnapshots();
        this.previewed = overrides("prefetch") ? new PreviewedCommands<>(commandGate, this::prefetch) : null;
    }

    private boolean overrides(String name) {
        try {
            for (Class<?> type = getClass(); type != TypedStateMachine.class; type = type.getSuperclass()) {
                if (Arrays.stream(type.getDeclaredMethods())
                        .anyMatch(method -> method.getName().equals(name))) {
                    return true;
                }
            }
            return false;
        } catch (LinkageError methodOfAnAbsentLibrary) {
            return true;
        }
    }

    private boolean overridesStateHash() {
        try {
            return getClass().getMethod("stateHash").getDeclaringClass() != TypedStateMachine.class;
        } catch (NoSuchMethodException e) {
            throw new LinkageError("stateHash", e);
        }
    }

    /**
     * Applies a committed command. After an exception it is rolled back, if the state allows that, and its caller receives
     * {@link TypedOutcome.Rejected}. That counts as a bug: for a command that is well formed but wrong, return a reply that says so.
     * A reply that is too long or cannot be encoded fails only its caller, who learns that the command was applied.
     *
     * @param entry the command's index, cluster time, session and caller; valid only during the call
     */
    protected abstract R apply(C command, Command entry);

    /**
     * Names the rows that a command will use, with {@link Table#prefetch}. It is called for the next few dozen committed commands before the
     * first of them is applied, and the tables then find all those rows together. A wrong or missing hint costs only time.
     *
     * <p>Replicas call it for different commands, so it must change neither the command nor the state. A write to a {@link Table} and a
     * change through {@link #effects} throw here, and an assignment to {@link #state} is undone. An exception is logged once, and ignored.
     *
     * @param command the object that {@code apply} will get; {@link #reasonToReject} and {@link #accepts} have not seen it yet
     */
    protected void prefetch(C command) {}

    /**
     * Answers a read. Must not change the state: a write to a {@link Table} or an assignment to {@link #state} fails the query, and changes
     * nothing. The answer is encoded at once, so it may refer to mutable parts of the state. It may be null.
     */
    protected abstract R query(Q query);

    /** Answers a read for a caller. Override it to authorize reads; by default it calls {@link #query(Object)}. */
    protected R query(Q query, @Nullable Identity caller) {
        return query(query);
    }

    /**
     * As {@link StateMachine#allowsTopic}, which calls it. Like a query, it must not change the state.
     *
     * @return false unless overridden
     */
    protected boolean allowsTopic(String topic, Identity reader) {
        return false;
    }

    /**
     * Whether to apply a decoded command. If not, it is rejected like one that cannot be decoded. Must depend only on the
     * command and the state, and change nothing. To tell the caller why, override {@link #reasonToReject} instead.
     *
     * @return true unless overridden
     */
    protected boolean accepts(C command) {
        return true;
    }

    /**
     * Why a decoded command is rejected instead of applied. The caller finds the reason at the end of
     * {@link TypedOutcome.Rejected#message}, which is cut at about 1,000 bytes. Called before {@link #accepts}. Must change nothing, and
     * decide only by its arguments and the replicated state. Replicas do not compare the text, so a release may reword it. An exception
     * has the same consequences as one from {@code apply}.
     *
     * @param entry as in {@link #apply(Object, Command)}
     * @return null (the default) to apply the command
     */
    protected @Nullable String reasonToReject(C command, Command entry) {
        return null;
    }

    /**
     * Whether a command makes the state smaller, so that a cluster whose disks are full still accepts it. Decide by the command alone.
     *
     * @return false unless overridden
     */
    protected boolean freesSpace(C command) {
        return false;
    }

    /**
     * A copy of the state that later commands do not change, so that another thread can encode the snapshot. A copy that shares a
     * mutable part with the state is refused. A state that keeps its large parts in a {@link Table} needs no copy. For a large state,
     * another thread calls this method while commands and queries wait.
     *
     * @return null (the default) to make commands wait until a mutable state is encoded
     */
    protected @Nullable S copyForSnapshot() {
        return null;
    }

    /** The timers and sessions of this state machine, for use in {@code apply} and in the callbacks. */
    protected final Effects effects() {
        if (effects == null) {
            throw new IllegalStateException("effects are available once a node runs this state machine");
        }
        return effects;
    }

    /** As {@link Effects#send}. The client decodes the message with {@link Protocol#messages}. */
    protected final boolean send(long session, R message) {
        byte[] bytes = protocol.encodeMessage(message, commandGate);
        return effects().send(session, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /** As {@link Effects#sendToAllSessions}. The message is encoded once. */
    protected final int sendToAllSessions(R message) {
        byte[] bytes = protocol.encodeMessage(message, commandGate);
        return effects().sendToAllSessions(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /**
     * As {@link Effects#publish}. A reader decodes the event with {@link EventType#decode}, which throws in place of one that could not be encoded.
     *
     * <p>Until the schema of a release is in force, its replicas publish what the earlier release does: they leave out new components, and
     * events of a new kind.
     *
     * @param type from {@link Protocol#events}
     * @throws IllegalArgumentException if this state machine's protocol does not have that type
     */
    protected final <E> void publish(EventType<E> type, String topic, E event) {
        if (events == null || !events.isOf(type)) {
            throw protocol.lacksEvents(type.codec.type);
        }
        if (events.encode(event) instanceof DirectBuffer bytes) {
            effects().publish(topic, bytes, 0, bytes.capacity());
        }
    }

    /**
     * Makes {@link #stateHash} hash the encoded state, so that replicas compare their states although the protocol has a codec of your
     * own. Each hash encodes the whole state. With the binary codec and with Jackson, replicas compare their states without this call.
     *
     * @return this state machine
     */
    public final StateMachine withStateHash() {
        hashesState = true;
        return this;
    }

    /**
     * Override this with a hash that is cheap to maintain, if you have one. Replicas then compare it instead of the built-in hash.
     *
     * @return 0, unless {@link #withStateHash} was called
     */
    @Override
    public long stateHash() {
        return hashesState ? keeper.checksum() : 0;
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public final StateInspector stateInspector() {
        int revision = stateType.revisions.last();
        return revision == 1 ? keeper : new RevisedInspector(keeper, revision, this);
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public final TypeInspector typeInspector() {
        DualCodec<S> stateCodec = protocol.stateCodec(stateType.current, stateType.revisions.last());
        return new DeclaredTypeInspector(protocol, commandGate.ownSchema(), stateCodec, state);
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public final UndoableState undoableState() {
        return undo;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public final void attach(Effects attached) {
        if (effects == null) {
            FieldCheck.checkValues(this, TypedStateMachine.class);
            if (state != copiedState) {
                state = keeper.copyOfInitial(state);
            }
            copiedState = null;
        }
        effects = keeper.isUnderTest() ? new ReadOnlyCheck(attached, keeper::fingerprint, this::overrides) : attached;
        commandGate.attach(attached);
    }

    @Override
    public final void preview(Iterator<Command> commands) {
        if (previewed != null) {
            S before = state;
            try {
                previewed.preview(commands);
            } finally {
                state = before;
            }
        }
    }

    @Override
    public final void apply(Command entry, ResultWriter result) {
        C command = decode(entry);
        if (command == null) {
            Protocol.writeCommandRejection(commandGate.rejection(entry), result);
        } else if (checkedReasonToReject(command, entry) instanceof String reason) {
            Protocol.writeCommandRejection(RejectionText.refused(reason), result);
        } else if (!checkedAccepts(command)) {
            Protocol.writeCommandRejection(
                    "the state machine's accepts() returned false for this "
                            + command.getClass().getSimpleName(),
                    result);
        } else {
            keeper.checkCommand(protocol.commands, command);
            R reply = apply(command, entry);
            if (effects instanceof ReadOnlyCheck) {
                DeclaredReplies.check(command, reply);
            }
            protocol.writeCommandResult(reply, commandGate, entry, result);
            keeper.onStateChanged();
        }
        if (previewed != null) {
            previewed.onApplied();
        }
    }

    private @Nullable C decode(Command entry) {
        try {
            return previewed == null ? commandGate.decode(entry) : previewed.decode(entry);
        } catch (RuntimeException appliedByOtherReplicas) {
            undo.end();
            throw appliedByOtherReplicas;
        }
    }

    private @Nullable String checkedReasonToReject(C command, Command entry) {
        return effects instanceof ReadOnlyCheck check && check.coversReasonToReject
                ? check.<@Nullable String>call("reasonToReject", () -> reasonToReject(command, entry))
                : reasonToReject(command, entry);
    }

    private boolean checkedAccepts(C command) {
        return effects instanceof ReadOnlyCheck check && check.coversAccepts
                ? check.call("accepts", () -> accepts(command))
                : accepts(command);
    }

    @Override
    public final boolean freesSpace(DirectBuffer bytes, int offset, int length) {
        C command = decodeOrNull(bytes, offset, length);
        return command != null && readOnly("freesSpace", () -> freesSpace(command));
    }

    private @Nullable C decodeOrNull(DirectBuffer bytes, int offset, int length) {
        try {
            return protocol.decodeCommand(bytes, offset, length);
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    @Override
    public final void query(DirectBuffer bytes, int offset, int length, ResultWriter result) {
        query(null, bytes, offset, length, result);
    }

    @Override
    public final void query(
            @Nullable Identity caller, DirectBuffer bytes, int offset, int length, ResultWriter result) {
        if (commandGate.answerSchemaQuery(bytes, offset, length, result)) {
            return;
        }
        Q query;
        try {
            query = protocol.decodeQuery(bytes, offset, length);
        } catch (RuntimeException e) {
            Protocol.writeRejection(commandGate.queryRejection(protocol.queries, e, bytes, offset, length), result);
            return;
        }
        // Not through readOnly(), whose lambda would be allocated.
        S before = state;
        try (ReadOnlyScope scope = ReadOnlyScope.open("query")) {
            R answer = answer(query, caller);
            requireUnassigned(before, scope);
            protocol.writeResult(answer, null, bytes, offset, length, result);
        } finally {
            state = before;
        }
    }

    private R answer(Q query, @Nullable Identity caller) {
        if (effects instanceof ReadOnlyCheck check) {
            R answer = check.call("query", () -> query(query, caller));
            DeclaredReplies.check(query, answer);
            return answer;
        }
        return query(query, caller);
    }

    /** Override {@link #allowsTopic(String, Identity)} instead. */
    @Override
    public final boolean allowsTopic(Identity reader, String topic) {
        return readOnly(
                "allowsTopic",
                () -> effects instanceof ReadOnlyCheck check
                        ? check.call("allowsTopic", () -> allowsTopic(topic, reader))
                        : allowsTopic(topic, reader));
    }

    /** Runs a method that not every replica runs. A write to a table throws, and so does an assignment to the state, which is undone. */
    private <T extends @Nullable Object> T readOnly(String method, Supplier<T> body) {
        S before = state;
        try (ReadOnlyScope scope = ReadOnlyScope.open(method)) {
            T result = body.get();
            requireUnassigned(before, scope);
            return result;
        } finally {
            state = before;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void requireUnassigned(S before, ReadOnlyScope scope) {
        if (state != before) {
            throw scope.refusal("the state");
        }
    }

    @Override
    public final StateSnapshot snapshot() {
        return keeper.snapshot(() -> this.<@Nullable S>readOnly("copyForSnapshot", this::copyForSnapshot));
    }

    @Override
    public final Runnable restore(InputStream snapshot) throws IOException {
        S restored = stateType.read(snapshot, protocol::stateCodec);
        return () -> {
            state = restored;
            if (previewed != null) {
                previewed.clear();
            }
            keeper.onStateChanged();
        };
    }

    /** Outside its tables the state is immutable, so the earlier value of the field is the earlier state. */
    private final class Undo implements UndoableState {
        /** Null until the first transaction. */
        private @Nullable UndoLog log;

        private boolean stopsAtExceptions;

        @Override
        public @Nullable String obstacle() {
            return keeper.obstacleToUndo();
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public Object begin() {
            UndoLog present = UndoLog.ofThread(log);
            if (present != log) {
                log = present;
            }
            present.begin();
            return state;
        }

        @Override
        @SuppressWarnings("unchecked")
        public boolean rollBack(Object before, Exception cause) {
            state = (S) before;
            return log != null && log.rollBack() && !stopsAtExceptions;
        }

        @Override
        public void end() {
            if (log != null) {
                log.end();
            }
        }

        @Override
        public void stopAtExceptions() {
            stopsAtExceptions = true;
        }

        @Override
        public void release() {
            if (log != null) {
                log.forgetTables();
            }
        }
    }
}
