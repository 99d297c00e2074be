package io.balsa.typed;

import io.balsa.api.Command.Returns;
import io.balsa.api.CommandId;
import io.balsa.api.CommandStream;
import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.StateMachineCalls;
import io.balsa.internal.client.DeclaredReplies;
import io.balsa.internal.client.EncodedCalls;
import io.balsa.internal.client.TermHandler;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.Flyweights;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link StateMachineCalls} with the types of a {@link Protocol}; see there for their guarantees. Thread safe. It owns
 * nothing: close the node or client that it calls.
 *
 * <p>{@code execute} and {@code ask} are {@code submit} and {@code query} for calls that {@linkplain Returns declare their reply}, and
 * return that type. They throw {@link IllegalArgumentException} for an argument that is not a command, or not a query, of the protocol.
 *
 * <p>A result that cannot be decoded, such as a type that only a later release knows, fails the call or its future with
 * {@link UndecodableReplyException}. So does one that is not of the declared type. The command was applied in both cases.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> replies
 */
public sealed class TypedClient<C, Q, R> permits TypedStream {
    /** The memory of a longer command is not kept for the next one. */
    private static final int MAX_SPARE_LENGTH = 4096;

    private final Protocol<C, Q, R> protocol;
    private final StateMachineCalls cluster;
    private final Function<Outcome, TypedOutcome<R>> decode;
    private final Function<Outcome, TypedOutcome<R>> decodeCommandOutcome = this::decodeCommandOutcome;
    /** Null while a thread uses it. Not a thread local, because callers may be short-lived virtual threads. */
    private final AtomicReference<BinaryCodec<C>.@Nullable Encoder> spare = new AtomicReference<>();

    /** Whether it calls an application's own implementation of a stream, which does not notice rejections itself. */
    private final boolean reportsRejections;

    /** Null unless it writes the binary format to one of Balsa's own nodes, clients or streams. */
    private final @Nullable EncodedCalls<C> inPlace;

    /** For the results of handlers. Null like {@link #inPlace}, because only Balsa's own classes are known to call them on one thread. */
    private final @Nullable Flyweights onLoop;

    /** Null except in the clients of {@link #byCall}, which fail a reply of any other class. */
    private final @Nullable Class<?> declaredReply;

    /** By the class of a command or query that declares its reply. */
    private final Map<Class<?>, TypedClient<C, Q, R>> byCall = new ConcurrentHashMap<>();

    /** Most callers pass the same handler with every command. Immutable, so a race only costs another one. */
    private @Nullable Decoding lastDecoding;

    TypedClient(Protocol<C, Q, R> protocol, StateMachineCalls cluster) {
        this.protocol = protocol;
        this.cluster = cluster;
        this.declaredReply = null;
        this.decode = protocol::decode;
        this.reportsRejections = cluster instanceof CommandStream stream && !stream.breakOnRejection();
        this.inPlace = protocol.commands.writesBinary ? EncodedCalls.of(cluster, new CommandEncoder()) : null;
        this.onLoop = inPlace == null ? null : new Flyweights();
        if (inPlace != null) {
            var _ = protocol.commands.binary().plainTypes(); // reads class files, which a call on the loop must not
        }
    }

    private TypedClient(TypedClient<C, Q, R> base, Class<?> declaredReply) {
        this.protocol = base.protocol;
        this.cluster = base.cluster;
        this.declaredReply = declaredReply;
        this.decode = outcome -> checked(base.protocol.decode(outcome));
        this.reportsRejections = base.reportsRejections;
        this.inPlace = base.inPlace;
        this.onLoop = base.onLoop;
    }

    /** Opens a stream on the same node or client; see {@link io.balsa.api.StateMachineCalls#newStream}. */
    public TypedStream<C, Q, R> newStream() {
        return new TypedStream<>(protocol, cluster.newStream());
    }

    /** Whether a version of the service is in force, so that its new commands may be sent; see {@link StateMachineCalls#isInForce}. */
    public boolean isInForce(int version) {
        return cluster.isInForce(version);
    }

    /** Replicates a command and applies it. */
    public CompletableFuture<TypedOutcome<R>> submit(C command) {
        return send(command, null);
    }

    /** As {@link #submit(Object)}, with a timeout. */
    public CompletableFuture<TypedOutcome<R>> submit(C command, Duration timeout) {
        return send(command, Objects.requireNonNull(timeout, "timeout"));
    }

    /** As {@link #submit(Object)}, but blocks until the outcome is known. */
    public TypedOutcome<R> submitAndWait(C command, Duration timeout) {
        EncodedCalls<C> calls = inPlaceFor(command);
        return decodeCommandOutcome(
                calls != null
                        ? calls.submitAndWait(command, timeout)
                        : cluster.submitAndWait(encode(command), timeout));
    }

    /** As {@link #submit(Object, Duration)}, under an id from {@link io.balsa.api.StateMachineCalls#reserveId}. */
    public CompletableFuture<TypedOutcome<R>> submit(CommandId id, C command, Duration timeout) {
        return typedOutcome(cluster.submit(id, encode(command), timeout));
    }

    /**
     * As {@link #submit(Object)}, with a handler that runs on the event loop.
     *
     * @return false under back-pressure: nothing was submitted, and the handler is not called
     * @throws IllegalArgumentException if the command is too long, or cannot be encoded
     */
    public boolean submit(C command, long correlationId, TypedHandler<R> handler) {
        return send(command, null, correlationId, decoding(handler));
    }

    /** As {@link #submit(Object, long, TypedHandler)}, with a timeout. */
    public boolean submit(C command, Duration timeout, long correlationId, TypedHandler<R> handler) {
        return send(command, Objects.requireNonNull(timeout, "timeout"), correlationId, decoding(handler));
    }

    /** As {@link #submit(CommandId, Object, Duration)}, with a handler. */
    public boolean submit(CommandId id, C command, Duration timeout, long correlationId, TypedHandler<R> handler) {
        return cluster.submit(id, encode(command), timeout, correlationId, decoding(handler));
    }

    /** Finds the outcome of a command by its id, on any node or client. */
    public CompletableFuture<TypedOutcome<R>> whatBecameOf(CommandId id, Duration timeout) {
        return cluster.whatBecameOf(id, timeout).thenApply(decode);
    }

    /** Resolves an unknown outcome. */
    public CompletableFuture<TypedOutcome<R>> whatBecameOf(TypedOutcome.Unknown<R> unknown, Duration timeout) {
        return cluster.whatBecameOf(unknown.outcome(), timeout).thenApply(decode);
    }

    /** A linearizable read. */
    public CompletableFuture<TypedOutcome<R>> query(Q query) {
        return cluster.query(protocol.encodeQuery(query)).thenApply(decode);
    }

    /** As {@link #query(Object)}, with a timeout. */
    public CompletableFuture<TypedOutcome<R>> query(Q query, Duration timeout) {
        return cluster.query(protocol.encodeQuery(query), timeout).thenApply(decode);
    }

    /** A read that may be stale, within the given bounds. */
    public CompletableFuture<TypedOutcome<R>> query(Q query, Freshness freshness, Duration timeout) {
        return cluster.query(protocol.encodeQuery(query), freshness, timeout).thenApply(decode);
    }

    /** As {@link #query(Object)}, with a handler as in {@link #submit(Object, long, TypedHandler)}. */
    public boolean query(Q query, long correlationId, TypedHandler<R> handler) {
        byte[] bytes = protocol.encodeQuery(query);
        return cluster.query(new UnsafeBuffer(bytes), 0, bytes.length, correlationId, new Decoding(handler, false));
    }

    /** As {@link #query(Object, Duration)}, with a handler. */
    public boolean query(Q query, Duration timeout, long correlationId, TypedHandler<R> handler) {
        byte[] bytes = protocol.encodeQuery(query);
        return cluster.query(
                new UnsafeBuffer(bytes), 0, bytes.length, timeout, correlationId, new Decoding(handler, false));
    }

    /** As {@link #query(Object, Freshness, Duration)}, with a handler. */
    public boolean query(Q query, Freshness freshness, Duration timeout, long correlationId, TypedHandler<R> handler) {
        byte[] bytes = protocol.encodeQuery(query);
        return cluster.query(
                new UnsafeBuffer(bytes),
                0,
                bytes.length,
                freshness,
                timeout,
                correlationId,
                new Decoding(handler, false));
    }

    /** As {@link #query(Object)}, but blocks until the answer arrives. */
    public TypedOutcome<R> queryAndWait(Q query, Duration timeout) {
        return decode.apply(cluster.queryAndWait(protocol.encodeQuery(query), timeout));
    }

    /** As {@link #query(Object, Freshness, Duration)}, but blocks until the answer arrives. */
    public TypedOutcome<R> queryAndWait(Q query, Freshness freshness, Duration timeout) {
        return decode.apply(cluster.queryAndWait(protocol.encodeQuery(query), freshness, timeout));
    }

    /** As {@link #submit(Object)}, with the declared reply. */
    public <T extends R> CompletableFuture<TypedOutcome<T>> execute(Returns<T> command) {
        return retyped(clientToExecute(command).submit(retyped(command)));
    }

    /** As {@link #submit(Object, Duration)}, with the declared reply. */
    public <T extends R> CompletableFuture<TypedOutcome<T>> execute(Returns<T> command, Duration timeout) {
        return retyped(clientToExecute(command).submit(retyped(command), timeout));
    }

    /** As {@link #submitAndWait(Object, Duration)}, with the declared reply. */
    public <T extends R> TypedOutcome<T> executeAndWait(Returns<T> command, Duration timeout) {
        return retyped(clientToExecute(command).submitAndWait(retyped(command), timeout));
    }

    /** As {@link #submit(CommandId, Object, Duration)}, with the declared reply. */
    public <T extends R> CompletableFuture<TypedOutcome<T>> execute(
            CommandId id, Returns<T> command, Duration timeout) {
        return retyped(clientToExecute(command).submit(id, retyped(command), timeout));
    }

    /** As {@link #submit(Object, long, TypedHandler)}, with the declared reply. */
    public <T extends R> boolean execute(Returns<T> command, long correlationId, TypedHandler<? super T> handler) {
        return clientToExecute(command).submit(retyped(command), correlationId, retyped(handler));
    }

    /** As {@link #submit(Object, Duration, long, TypedHandler)}, with the declared reply. */
    public <T extends R> boolean execute(
            Returns<T> command, Duration timeout, long correlationId, TypedHandler<? super T> handler) {
        return clientToExecute(command).submit(retyped(command), timeout, correlationId, retyped(handler));
    }

    /** As {@link #submit(CommandId, Object, Duration, long, TypedHandler)}, with the declared reply. */
    public <T extends R> boolean execute(
            CommandId id, Returns<T> command, Duration timeout, long correlationId, TypedHandler<? super T> handler) {
        return clientToExecute(command).submit(id, retyped(command), timeout, correlationId, retyped(handler));
    }

    /** As {@link #query(Object)}, with the declared reply. */
    public <T extends R> CompletableFuture<TypedOutcome<T>> ask(Returns<T> query) {
        return retyped(clientFor(query).query(retyped(query)));
    }

    /** As {@link #query(Object, Duration)}, with the declared reply. */
    public <T extends R> CompletableFuture<TypedOutcome<T>> ask(Returns<T> query, Duration timeout) {
        return retyped(clientFor(query).query(retyped(query), timeout));
    }

    /** As {@link #query(Object, Freshness, Duration)}, with the declared reply. */
    public <T extends R> CompletableFuture<TypedOutcome<T>> ask(
            Returns<T> query, Freshness freshness, Duration timeout) {
        return retyped(clientFor(query).query(retyped(query), freshness, timeout));
    }

    /** As {@link #query(Object, long, TypedHandler)}, with the declared reply. */
    public <T extends R> boolean ask(Returns<T> query, long correlationId, TypedHandler<? super T> handler) {
        return clientFor(query).query(retyped(query), correlationId, retyped(handler));
    }

    /** As {@link #query(Object, Duration, long, TypedHandler)}, with the declared reply. */
    public <T extends R> boolean ask(
            Returns<T> query, Duration timeout, long correlationId, TypedHandler<? super T> handler) {
        return clientFor(query).query(retyped(query), timeout, correlationId, retyped(handler));
    }

    /** As {@link #query(Object, Freshness, Duration, long, TypedHandler)}, with the declared reply. */
    public <T extends R> boolean ask(
            Returns<T> query,
            Freshness freshness,
            Duration timeout,
            long correlationId,
            TypedHandler<? super T> handler) {
        return clientFor(query).query(retyped(query), freshness, timeout, correlationId, retyped(handler));
    }

    /** As {@link #queryAndWait(Object, Duration)}, with the declared reply. */
    public <T extends R> TypedOutcome<T> askAndWait(Returns<T> query, Duration timeout) {
        return retyped(clientFor(query).queryAndWait(retyped(query), timeout));
    }

    /** As {@link #queryAndWait(Object, Freshness, Duration)}, with the declared reply. */
    public <T extends R> TypedOutcome<T> askAndWait(Returns<T> query, Freshness freshness, Duration timeout) {
        return retyped(clientFor(query).queryAndWait(retyped(query), freshness, timeout));
    }

    /** As {@link #whatBecameOf(CommandId, Duration)}, with the reply that the command declares. The command is not sent. */
    public <T extends R> CompletableFuture<TypedOutcome<T>> whatBecameOf(
            Returns<T> command, CommandId id, Duration timeout) {
        return retyped(clientFor(command).whatBecameOf(id, timeout));
    }

    /** Resolves an unknown outcome of {@code execute}. The command is not sent. */
    public <T extends R> CompletableFuture<TypedOutcome<T>> whatBecameOf(
            Returns<T> command, TypedOutcome.Unknown<T> unknown, Duration timeout) {
        return retyped(clientFor(command).whatBecameOf(new TypedOutcome.Unknown<>(unknown.outcome()), timeout));
    }

    private TypedClient<C, Q, R> clientFor(Returns<?> call) {
        TypedClient<C, Q, R> client = byCall.get(call.getClass());
        if (client == null) {
            client = new TypedClient<>(this, DeclaredReplies.of(call));
            byCall.put(call.getClass(), client);
        }
        return client;
    }

    /** An unfit argument breaks a stream, like a command that cannot be encoded. */
    private TypedClient<C, Q, R> clientToExecute(Returns<?> command) {
        try {
            protocol.commands.requireType(command);
            return clientFor(command);
        } catch (RuntimeException e) {
            breakStream();
            throw e;
        }
    }

    /** Safe for a call, whose codec checks its class, and for outcomes and their handlers, because {@link #checked} sees each reply. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <X> X retyped(Object value) {
        return (X) value;
    }

    private TypedOutcome<R> checked(TypedOutcome<R> outcome) {
        if (declaredReply != null
                && outcome instanceof TypedOutcome.Applied<R> applied
                && !applied.isResultTooLong()
                && applied.result() instanceof Object reply
                && !declaredReply.isInstance(reply)) {
            throw new UndecodableReplyException(applied.index(), DeclaredReplies.mismatch(declaredReply, reply), null);
        }
        return outcome;
    }

    private CompletableFuture<TypedOutcome<R>> typedOutcome(CompletableFuture<Outcome> outcome) {
        CompletableFuture<TypedOutcome<R>> decoded = outcome.thenApply(decodeCommandOutcome);
        // A stage that its caller has cancelled or timed out does not run, and would miss a rejection.
        return reportsRejections ? decoded.copy() : decoded;
    }

    private TypedOutcome<R> decodeCommandOutcome(Outcome outcome) {
        TypedOutcome<R> decoded = decode.apply(outcome);
        if (reportsRejections && decoded instanceof TypedOutcome.Rejected) {
            breakStream();
        }
        return decoded;
    }

    private byte[] encode(C command) {
        try {
            return protocol.encodeCommand(command);
        } catch (RuntimeException | Error e) {
            breakStream();
            throw e;
        }
    }

    private void breakStream() {
        if (cluster instanceof CommandStream stream) {
            stream.fail();
        }
    }

    private @Nullable EncodedCalls<C> inPlaceFor(@Nullable C command) {
        return inPlace != null
                        && command != null
                        && protocol.commands.binary().plainTypes().contains(command.getClass())
                ? inPlace
                : null;
    }

    private CompletableFuture<TypedOutcome<R>> send(C command, @Nullable Duration timeout) {
        if (inPlaceFor(command) instanceof EncodedCalls<C> calls) {
            return calls.submit(command, timeout, decode);
        }
        if (!protocol.commands.writesBinary) {
            byte[] bytes = encode(command);
            return typedOutcome(timeout == null ? cluster.submit(bytes) : cluster.submit(bytes, timeout));
        }
        BinaryCodec<C>.Encoder encoder = takeEncoder();
        DirectBuffer bytes = encode(command, encoder);
        int length = bytes.capacity();
        CompletableFuture<Outcome> outcome =
                timeout == null ? cluster.submit(bytes, 0, length) : cluster.submit(bytes, 0, length, timeout);
        release(encoder, length);
        return typedOutcome(outcome);
    }

    private boolean send(C command, @Nullable Duration timeout, long correlationId, Decoding handler) {
        if (inPlaceFor(command) instanceof EncodedCalls<C> calls) {
            return calls.submit(command, timeout, correlationId, handler);
        }
        BinaryCodec<C>.Encoder encoder = protocol.commands.writesBinary ? takeEncoder() : null;
        DirectBuffer bytes = encoder == null ? new UnsafeBuffer(encode(command)) : encode(command, encoder);
        int length = bytes.capacity();
        boolean isSubmitted = timeout == null
                ? cluster.submit(bytes, 0, length, correlationId, handler)
                : cluster.submit(bytes, 0, length, timeout, correlationId, handler);
        release(encoder, length);
        return isSubmitted;
    }

    private BinaryCodec<C>.Encoder takeEncoder() {
        BinaryCodec<C>.Encoder encoder = spare.getAndSet(null);
        return encoder == null ? protocol.commands.binary().newEncoder() : encoder;
    }

    private void release(BinaryCodec<C>.@Nullable Encoder encoder, int length) {
        if (length <= MAX_SPARE_LENGTH) {
            spare.setRelease(encoder);
        }
    }

    private DirectBuffer encode(C command, BinaryCodec<C>.Encoder encoder) {
        try {
            return encoder.encode(command);
        } catch (RuntimeException | Error e) {
            breakStream();
            throw e;
        }
    }

    private Decoding decoding(TypedHandler<R> handler) {
        Decoding decoding = lastDecoding;
        if (decoding == null || decoding.handler != handler) {
            decoding = new Decoding(handler, true);
            lastDecoding = decoding;
        }
        return decoding;
    }

    private final class CommandEncoder implements EncodedCalls.Encoder<C> {
        @Override
        public int tryEncode(C command, byte[] target, int offset, int limit) {
            try {
                return protocol.commands.binary().tryEncode(command, target, offset, limit);
            } catch (VirtualMachineError e) {
                return -1; // the second attempt breaks a stream, outside the lock
            }
        }

        @Override
        public DirectBuffer encode(C command) {
            return TypedClient.this.encode(command, protocol.commands.binary().newEncoder());
        }
    }

    private final class Decoding implements TermHandler {
        private final TypedHandler<R> handler;
        private final boolean isCommand;

        Decoding(TypedHandler<R> handler, boolean isCommand) {
            this.handler = Objects.requireNonNull(handler, "handler");
            this.isCommand = isCommand;
        }

        @Override
        public void onApplied(long correlationId, long index, long term, DirectBuffer result, int offset, int length) {
            TypedOutcome<R> outcome;
            try {
                outcome = checked(protocol.decodeResult(index, term, result, offset, length, onLoop));
            } catch (IllegalArgumentException e) {
                handler.onUndecodable(correlationId, index, e);
                return;
            }
            if (isCommand && reportsRejections && outcome instanceof TypedOutcome.Rejected) {
                breakStream();
            }
            handler.onOutcome(correlationId, outcome);
        }

        @Override
        public void onResultTooLong(long correlationId, long index, long term, long length) {
            handler.onOutcome(correlationId, TypedOutcome.Applied.withoutResult(index, term, length));
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            handler.onOutcome(correlationId, new TypedOutcome.NotAppended<>(reason));
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            handler.onOutcome(correlationId, new TypedOutcome.Unknown<>(new Outcome.Unknown(reason)));
        }

        @Override
        public void onUnknown(long correlationId, Reason reason, CommandId id) {
            handler.onOutcome(correlationId, new TypedOutcome.Unknown<>(id.unknown(reason)));
        }
    }
}
