package io.balsa.typed;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandStream;
import io.balsa.api.MessageListener;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachineCalls;
import io.balsa.api.StateMachineSchema;
import io.balsa.internal.platform.FailureLog;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.Flyweights;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.Shapes;
import io.balsa.typed.internal.model.SortOrder;
import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.Limits;
import io.balsa.typed.internal.schema.OwnSchema;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.schema.Shape;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The types that a service and its clients exchange, with their codecs. Create one for each service, and keep it in a constant. Thread safe.
 *
 * <p>A command, query, message or event consists of the codec's bytes alone. A result is {@code +} followed by the codec's bytes, or for a
 * rejection {@code -} followed by an optional explanation in UTF-8. {@code ?} and an explanation replace a command's reply that could not be
 * encoded.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> replies: the results of commands and queries, and messages
 */
public final class Protocol<C, Q, R> implements ReplicatedStateMachine.Encoding<C, Q, R> {
    private static final byte ACCEPTED = '+';
    private static final byte REJECTED = CommandStream.REJECTED;
    private static final byte UNENCODABLE = '?';
    private static final FailureLog LOG = new FailureLog("io.balsa.typed");
    private static final AtomicLong UNENCODABLE_MESSAGES = new AtomicLong();

    /** A cause may quote the command, and sessions retain their results. */
    private static final int MAX_REJECTION_LENGTH = 1024;

    /** Null for a binary protocol without Jackson. */
    private final Codec.@Nullable Factory codecs;

    final DualCodec<C> commands;
    final DualCodec<Q> queries;
    private final DualCodec<R> replies;
    /** For schemas without {@link Schema#keepsReplyOrder}; null if that makes no difference. */
    private final @Nullable BinaryCodec<R> resortedReplies;
    /** The same for {@link Schema#marksReplyOrder}. */
    private final @Nullable BinaryCodec<R> unmarkedReplies;

    private final boolean hasSortedReplies;
    /** Null unless the service declares events. */
    final @Nullable EventType<?> events;

    private final Limits limits;
    private final int breakingChange;
    /** The schema of the calls, without the state; null for an application's own codecs. */
    private final @Nullable Schema requests;

    // By the type of the state. Shared, because a host creates a state machine for each of its groups.
    private final Map<StateType.Revisions, DualCodec<?>> states = new ConcurrentHashMap<>();
    private final Map<StateType.Revisions, OwnSchema> schemas = new ConcurrentHashMap<>();

    private Protocol(
            Class<C> commands, Class<Q> queries, Class<R> replies, Codec.@Nullable Factory codecs, boolean isBinary) {
        this.codecs = codecs;
        this.commands = new DualCodec<>(commands, Codec.Use.REQUEST, codecs, isBinary);
        this.queries = new DualCodec<>(queries, Codec.Use.REQUEST, codecs, isBinary);
        this.replies = new DualCodec<>(replies, Codec.Use.REPLY, codecs, isBinary);
        this.hasSortedReplies = this.replies.isBuiltIn() && SortOrder.occursIn(replies);
        this.resortedReplies =
                hasSortedReplies && this.replies.hasBinary() ? BinaryCodec.ofResortedReplies(replies) : null;
        this.unmarkedReplies = resortedReplies == null ? null : BinaryCodec.ofUnmarkedReplies(replies);
        this.events = null;
        this.limits = Limits.DEFAULT;
        this.breakingChange = 0;
        this.requests =
                isBinary || codecs instanceof JacksonCodecs ? describe(null, 1).schema() : null;
    }

    private Protocol(Protocol<C, Q, R> base, Limits limits, int breakingChange, @Nullable EventType<?> events) {
        this.codecs = base.codecs;
        this.commands = base.commands;
        this.queries = base.queries;
        this.replies = base.replies;
        this.resortedReplies = base.resortedReplies;
        this.unmarkedReplies = base.unmarkedReplies;
        this.hasSortedReplies = base.hasSortedReplies;
        this.events = events;
        this.limits = limits;
        this.breakingChange = breakingChange;
        this.requests = base.requests == null ? null : describe(null, 1).schema();
    }

    private Protocol<C, Q, R> withSchema(Limits otherLimits, int otherBreakingChange) {
        if (requests == null) {
            throw new IllegalStateException("a protocol with its own Codec.Factory has no schema and no limits");
        }
        return new Protocol<>(this, otherLimits, otherBreakingChange, events);
    }

    /**
     * A protocol with the binary codec, which is several times faster than JSON and needs no other library. With Jackson on the class path it
     * also reads the JSON of {@link #of(Class, Class, Class)}, so an application can switch by a rolling upgrade.
     *
     * @throws IllegalArgumentException if a type is not supported; the message names the component
     */
    public static <C, Q, R> Protocol<C, Q, R> binary(Class<C> commands, Class<Q> queries, Class<R> replies) {
        return new Protocol<>(
                commands, queries, replies, JacksonDependency.isPresent() ? DeferredJsonCodec::new : null, true);
    }

    /**
     * A protocol with {@link JacksonCodecs#json()}.
     *
     * @throws IllegalArgumentException if a type is not supported; the message names the component
     * @throws IllegalStateException if Jackson 3.1 or later is not on the class path, or its jars do not fit each other
     */
    public static <C, Q, R> Protocol<C, Q, R> of(Class<C> commands, Class<Q> queries, Class<R> replies) {
        JacksonDependency.require();
        return of(commands, queries, replies, JacksonDependency.link(() -> JacksonCodecs.json()));
    }

    /** A protocol with other codecs, which also write the snapshots. */
    public static <C, Q, R> Protocol<C, Q, R> of(
            Class<C> commands, Class<Q> queries, Class<R> replies, Codec.Factory codecs) {
        return new Protocol<>(commands, queries, replies, Objects.requireNonNull(codecs, "codecs"), false);
    }

    /**
     * A copy with other limits for commands and queries. They are stored with the schema, so logged commands keep the limits of their time.
     *
     * @param maxDepth levels of records, sealed interfaces and collections, up to 450; 250 by default
     * @param maxDigits digits of a {@code BigInteger} or {@code BigDecimal}, and the magnitude of its scale; 1,000 by default
     * @throws IllegalStateException if this protocol has the application's own codecs
     */
    public Protocol<C, Q, R> withLimits(int maxDepth, int maxDigits) {
        if (maxDepth < 1 || maxDepth > Limits.MAX_REQUEST_DEPTH || maxDigits < 1) {
            throw new IllegalArgumentException("maxDepth must be from 1 to %d and maxDigits positive, not %d and %d"
                    .formatted(Limits.MAX_REQUEST_DEPTH, maxDepth, maxDigits));
        }
        return withSchema(new Limits(maxDepth, maxDigits), breakingChange);
    }

    /**
     * A copy whose types are not compared with stored schemas of a lower number when a node starts. First stop all writes, and let every member
     * take a snapshot. A node still stops at a command or snapshot that it cannot read, and another type in the state needs a {@link StateType}.
     *
     * @param number 1 for the application's first incompatible change, and one more for each later one
     * @throws IllegalStateException if this protocol has the application's own codecs
     */
    public Protocol<C, Q, R> withBreakingChange(int number) {
        if (number < 1) {
            throw new IllegalArgumentException("breaking changes are numbered from 1, not " + number);
        }
        return withSchema(limits, number);
    }

    /**
     * A copy whose state machine {@linkplain TypedStateMachine#publish publishes} events of a type. They are encoded like replies, and their
     * type is part of the schema.
     *
     * @param type of the events of all topics; a sealed interface if there are several kinds, or may be later
     * @throws IllegalArgumentException if the type is not supported; the message names the component
     * @throws IllegalStateException if this protocol has events already
     */
    public Protocol<C, Q, R> withEvents(Class<?> type) {
        if (events != null) {
            throw new IllegalStateException("a protocol has one type of events, and this one has "
                    + events.codec.type.getName() + ": declare a sealed interface that permits both");
        }
        DualCodec<?> codec = new DualCodec<>(type, Codec.Use.REPLY, codecs, commands.writesBinary);
        return new Protocol<>(this, limits, breakingChange, new EventType<>(codec));
    }

    /**
     * The means to publish and decode this protocol's events.
     *
     * @throws IllegalArgumentException if the type is not the one that {@link #withEvents} got
     */
    @SuppressWarnings("unchecked")
    public <E> EventType<E> events(Class<E> type) {
        if (events == null || events.codec.type != type) {
            throw lacksEvents(type);
        }
        return (EventType<E>) events;
    }

    IllegalArgumentException lacksEvents(Class<?> type) {
        return new IllegalArgumentException(
                events == null
                        ? "the protocol has no events: add withEvents(" + type.getSimpleName() + ".class) to it"
                        : "the events of the protocol are " + events.codec.type.getName() + ", not " + type.getName());
    }

    /** Typed calls through a {@link io.balsa.RaftNode} or a {@link io.balsa.RaftClient}. */
    public TypedClient<C, Q, R> client(ReplicatedStateMachine cluster) {
        return client((StateMachineCalls) cluster);
    }

    /** Typed calls through anything that makes calls, such as the {@code calls()} of a {@code TestDriver}, or a fake. */
    public TypedClient<C, Q, R> client(StateMachineCalls calls) {
        return new TypedClient<>(this, calls);
    }

    /**
     * A listener for the builder of a node or client that decodes what {@link TypedStateMachine#send} sends.
     *
     * @param onMissed as {@link MessageListener#onMissed}; also called in place of a message that cannot be decoded
     */
    public MessageListener messages(Consumer<? super R> onMessage, Runnable onMissed) {
        return numberedMessages((_, _, message) -> onMessage.accept(message), onMissed);
    }

    /**
     * Receives decoded messages.
     *
     * @param <R> replies
     */
    @FunctionalInterface
    public interface MessageHandler<R> {
        /**
         * @param number counts the messages of the session, from 1. Store it to resume the session after that message
         * @param index log index of the entry that sent it
         */
        void onMessage(long number, long index, R message);
    }

    /** As {@link #messages}, with the number and index of each message. */
    public MessageListener numberedMessages(MessageHandler<? super R> handler, Runnable onMissed) {
        return numberedMessages(handler, onMissed, () -> {});
    }

    /**
     * As {@link #numberedMessages(MessageHandler, Runnable)}, and reports evictions.
     *
     * @param onEvicted as {@link MessageListener#onEvicted}
     */
    public MessageListener numberedMessages(MessageHandler<? super R> handler, Runnable onMissed, Runnable onEvicted) {
        return new MessageListener() {
            @Override
            public void onMessage(long index, DirectBuffer message, int offset, int length) {
                onMessage(0, index, message, offset, length);
            }

            @Override
            public void onMessage(long number, long index, DirectBuffer message, int offset, int length) {
                R decoded;
                try {
                    decoded = decodeMessage(DualCodec.copy(message, offset, length));
                } catch (RuntimeException e) {
                    onMissed.run();
                    return;
                }
                handler.onMessage(number, index, decoded);
            }

            @Override
            public void onMissed() {
                onMissed.run();
            }

            @Override
            public void onEvicted() {
                onEvicted.run();
            }
        };
    }

    /**
     * A handler for {@link CommandFeed#poll} that decodes each command that was applied, and leaves out those that the state machine has
     * {@linkplain TypedStateMachine#reasonToReject rejected}. The callbacks receive the command's entry, which is valid only during the call.
     *
     * @param onUndecodable called for a command that is malformed, and was rejected, or that only a later release of the protocol knows.
     *     Throw from it to stop at that command
     */
    public CommandFeed.Handler feedHandler(
            BiConsumer<? super C, Command> onCommand, BiConsumer<RuntimeException, Command> onUndecodable) {
        return feedHandler(onCommand, (_, _) -> {}, onUndecodable);
    }

    /** As {@link #feedHandler(BiConsumer, BiConsumer)}, and passes the rejected commands to {@code onRejected}. */
    public CommandFeed.Handler feedHandler(
            BiConsumer<? super C, Command> onCommand,
            BiConsumer<? super C, Command> onRejected,
            BiConsumer<RuntimeException, Command> onUndecodable) {
        return new CommandFeed.Handler() {
            @Override
            public void onCommand(Command entry) {
                decodeFor(onCommand, entry);
            }

            @Override
            public void onRejected(Command entry) {
                decodeFor(onRejected, entry);
            }

            private void decodeFor(BiConsumer<? super C, Command> callback, Command entry) {
                C command;
                try {
                    command = decodeCommand(entry.buffer(), entry.offset(), entry.length());
                } catch (RuntimeException e) {
                    onUndecodable.accept(e, entry);
                    return;
                }
                callback.accept(command, entry);
            }
        };
    }

    /** A reader for {@link CommandFeed#restore} that decodes the state of a {@link TypedStateMachine}. */
    public <S> CommandFeed.SnapshotReader snapshotReader(Class<S> stateType, Consumer<? super S> onState) {
        return snapshotReader(StateType.of(stateType), onState);
    }

    /** As {@link #snapshotReader(Class, Consumer)}, for a state whose type has changed. An earlier one is converted. */
    public <S> CommandFeed.SnapshotReader snapshotReader(StateType<S> stateType, Consumer<? super S> onState) {
        stateCodec(stateType.current, stateType.revisions.last()); // refuses an unsupported type now
        if (requests == null) {
            return snapshot -> onState.accept(stateType.read(snapshot, this::stateCodec));
        }
        OwnSchema types = schemas.computeIfAbsent(stateType.revisions, this::newSchema);
        return (StateMachineSchema.CheckedReader) snapshot -> types.decodeForFeed(() -> {
            S state = stateType.read(snapshot, this::stateCodec);
            return () -> onState.accept(state);
        });
    }

    /** The bytes of a command, for the byte API or the simulator. */
    @Override
    public byte[] encodeCommand(C command) {
        commands.requireType(command);
        return commands.encode(command);
    }

    /** The bytes of a query, for the byte API or the simulator. */
    @Override
    public byte[] encodeQuery(Q query) {
        queries.requireType(query);
        return queries.encode(query);
    }

    /** Short for {@code decode(outcome).result()}. */
    @Override
    public R resultOf(Outcome outcome) {
        return decode(outcome).result();
    }

    /**
     * Decodes the result of an outcome.
     *
     * @throws UndecodableReplyException if the call was applied, but its result is not a reply of this protocol
     */
    public TypedOutcome<R> decode(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied applied
            when applied.isResultTooLong() ->
                TypedOutcome.Applied.withoutResult(applied.index(), applied.term(), applied.resultLength());
            case Outcome.Applied applied -> decodeResult(applied.index(), applied.term(), applied.result());
            case Outcome.NotAppended refused -> new TypedOutcome.NotAppended<>(refused.reason());
            case Outcome.Unknown unknown -> new TypedOutcome.Unknown<>(unknown);
        };
    }

    /**
     * Decodes a message, such as one that a simulated client received.
     *
     * @throws IllegalArgumentException if it is not a reply of this protocol
     */
    @Override
    public R decodeMessage(byte[] message) {
        return replies.decode(message, 0, message.length);
    }

    /** Reads a binary reply in place. */
    TypedOutcome<R> decodeResult(
            long index, long term, DirectBuffer result, int offset, int length, @Nullable Flyweights reused) {
        if (!replies.isBinary(result, offset + 1, length - 1) || result.getByte(offset) != ACCEPTED) {
            return decodeResult(index, term, DualCodec.copy(result, offset, length));
        }
        try {
            return TypedOutcome.Applied.of(
                    index,
                    term,
                    reused == null
                            ? replies.binary().decode(result, offset + 1, length - 1, Limits.STORED)
                            : replies.binary().decode(result, offset + 1, length - 1, Limits.STORED, reused));
        } catch (RuntimeException e) {
            throw new UndecodableReplyException(index, e.getMessage(), e);
        }
    }

    TypedOutcome<R> decodeResult(long index, long term, byte[] result) {
        if (result.length > 0 && result[0] == REJECTED) {
            String message = result.length > 1
                    ? new String(result, 1, result.length - 1, StandardCharsets.UTF_8)
                    : RejectionText.COMMAND + RejectionText.INVALID + commands.type.getSimpleName()
                            + " (is a component null?), it exceeds the limits on nesting or numbers,"
                            + " or it is too new for the nodes' release";
            return new TypedOutcome.Rejected<>(index, message);
        }

        if (result.length > 0 && result[0] == UNENCODABLE) {
            String cause = new String(result, 1, result.length - 1, StandardCharsets.UTF_8);
            throw new UndecodableReplyException(index, "the cluster could not encode it: " + cause, null);
        }
        if (result.length == 0 || result[0] != ACCEPTED) {
            throw new UndecodableReplyException(index, "the cluster does not run a TypedStateMachine", null);
        }
        try {
            return TypedOutcome.Applied.of(index, term, replies.decode(result, 1, result.length - 1));
        } catch (RuntimeException e) {
            throw new UndecodableReplyException(index, e.getMessage(), e);
        }
    }

    /** By this protocol's own types. A logged command goes through a {@link CommandGate} instead. */
    C decodeCommand(DirectBuffer command, int offset, int length) {
        return decodeRequest(commands, Schema.Root.COMMANDS, command, offset, length);
    }

    Q decodeQuery(DirectBuffer query, int offset, int length) {
        return decodeRequest(queries, Schema.Root.QUERIES, query, offset, length);
    }

    private <T> T decodeRequest(DualCodec<T> codec, Schema.Root root, DirectBuffer bytes, int offset, int length) {
        if (requests == null) {
            return codec.decodeWithoutSchema(bytes, offset, length);
        }
        if (codec.isBinary(bytes, offset, length) && !requests.formats().contains(Schema.BINARY)) {
            throw new IllegalArgumentException(
                    "types with custom Jackson annotations need Protocol.binary to read the binary format");
        }
        return codec.decode(requests, root, bytes, offset, length);
    }

    /** One that a built-in codec cannot encode becomes empty. No listener can decode that, so it reports a gap. */
    byte[] encodeMessage(R message, CommandGate<C> gate) {
        try {
            return gate.sendsBinary() ? binaryReplies(gate).encode(message) : encodeOther(message, gate);
        } catch (IllegalArgumentException e) {
            if (requests == null) {
                throw e;
            }
            LOG.failed("a message cannot be encoded, and is a gap", UNENCODABLE_MESSAGES.incrementAndGet(), e);
            return new byte[0];
        }
    }

    private BinaryCodec<R> binaryReplies(CommandGate<C> gate) {
        if (resortedReplies == null || unmarkedReplies == null || gate.marksReplyOrder()) {
            return replies.binary();
        }
        return gate.keepsReplyOrder() ? unmarkedReplies : resortedReplies;
    }

    private byte[] encodeOther(R reply, @Nullable CommandGate<C> gate) {
        return hasSortedReplies && gate != null && !gate.marksReplyOrder()
                ? ((ValidatingCodec<R>) replies.other()).encodeUnmarked(reply)
                : replies.other().encode(reply);
    }

    /**
     * A result has the format of its request, so the caller can read it, and replicas with either codec write the same bytes.
     *
     * @param gate null for the answer to a query, which replicas do not compare
     */
    void writeResult(
            R reply, @Nullable CommandGate<C> gate, DirectBuffer request, int offset, int length, ResultWriter result) {
        result.putByte(ACCEPTED);
        if (!replies.isBinary(request, offset, length)) {
            result.putBytes(encodeOther(reply, gate));
        } else if (gate == null) {
            replies.binary().write(reply, result);
        } else {
            binaryReplies(gate).write(reply, result, gate.flyweights);
        }
    }

    /** The command has been applied, so a reply that the codec refuses, such as one that is nested too deeply, fails only its caller. */
    void writeCommandResult(R reply, CommandGate<C> gate, Command entry, ResultWriter result) {
        try {
            writeResult(reply, gate, entry.buffer(), entry.offset(), entry.length(), result);
        } catch (IllegalArgumentException e) {
            if (!result.discardWritten()) {
                throw e;
            }
            byte[] cause = String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8);
            // Releases word the cause differently.
            result.excludeFromComparison();
            result.putByte(UNENCODABLE).putBytes(cause, 0, Math.min(cause.length, MAX_REJECTION_LENGTH));
        }
    }

    static void writeCommandRejection(String cause, ResultWriter result) {
        byte[] bytes = (CommandStream.REJECTED_BECAUSE + cause).getBytes(StandardCharsets.UTF_8);
        int length = Math.min(bytes.length, MAX_REJECTION_LENGTH);
        while (length < bytes.length && (bytes[length] & 0xC0) == 0x80) {
            length--; // not inside a character
        }
        result.putBytes(bytes, 0, length);
    }

    static void writeRejection(String explanation, ResultWriter result) {
        byte[] bytes = explanation.getBytes(StandardCharsets.UTF_8);
        result.putByte(REJECTED).putBytes(bytes, 0, bytes.length);
    }

    <S> DualCodec<S> stateCodec(Class<S> type) {
        return stateCodec(type, 1);
    }

    @SuppressWarnings("unchecked")
    <S> DualCodec<S> stateCodec(Class<S> type, int revision) {
        if (revision > 1 && requests == null) {
            throw new IllegalArgumentException(
                    "a protocol with its own Codec.Factory cannot convert its state: let that codec read the earlier"
                            + " bytes");
        }
        return (DualCodec<S>) states.computeIfAbsent(
                new StateType.Revisions(revision, List.of(type)),
                _ -> new DualCodec<>(type, Codec.Use.STATE, codecs, commands.writesBinary, revision));
    }

    CommandGate<C> newGate(Class<?> stateType) {
        return newGate(StateType.of(stateType));
    }

    CommandGate<C> newGate(StateType<?> stateType) {
        return new CommandGate<>(
                commands, requests == null ? null : schemas.computeIfAbsent(stateType.revisions, this::newSchema));
    }

    private OwnSchema newSchema(StateType.Revisions revisions) {
        // Now, because any client may send JSON, and a logged command that cannot be decoded would stop every node.
        commands.loadJson();
        queries.loadJson();
        replies.loadJson();
        if (events != null) {
            events.codec.loadJson();
        }
        return new OwnSchema(
                IntStream.rangeClosed(revisions.first(), revisions.last())
                        .mapToObj(revision -> describe(stateCodec(revisions.typeOf(revision), revision), revision))
                        .toList(),
                readableFormats());
    }

    /** @param state null to leave the state out */
    private OwnSchema.Revision describe(@Nullable DualCodec<?> state, int revision) {
        Shapes shapes = new Shapes();
        Map<Schema.Root, Shape> roots = new EnumMap<>(Schema.Root.class);
        roots.put(Schema.Root.COMMANDS, shapes.of(DeclaredType.of(commands.type)));
        roots.put(Schema.Root.QUERIES, shapes.of(DeclaredType.of(queries.type)));
        roots.put(Schema.Root.REPLIES, shapes.of(DeclaredType.of(replies.type)));
        List<String> formats = readableFormats();
        if (!commands.writesBinary && shapes.definitions().values().stream().anyMatch(Definition::isCustom)) {
            // A binary request would bypass annotations that validate a command or hide a part of a reply.
            formats.remove(Schema.BINARY);
        }
        if (state != null) {
            roots.put(Schema.Root.STATE, shapes.of(DeclaredType.of(state.type)));
        }
        if (events != null) {
            roots.put(Schema.Root.EVENTS, shapes.of(DeclaredType.of(events.codec.type)));
        }
        return new OwnSchema.Revision(
                new Schema(
                        formats,
                        limits,
                        breakingChange,
                        revision,
                        resortedReplies != null,
                        hasSortedReplies,
                        roots,
                        shapes.definitions()),
                shapes.classes());
    }

    /** The one that this protocol writes comes first. */
    private List<String> readableFormats() {
        List<String> formats = new ArrayList<>();
        if (commands.otherFormat() instanceof String other) {
            formats.add(other);
        }
        if (commands.hasBinary() && queries.hasBinary() && replies.hasBinary()) {
            formats.add(commands.writesBinary ? 0 : formats.size(), Schema.BINARY);
        }
        return formats;
    }
}
