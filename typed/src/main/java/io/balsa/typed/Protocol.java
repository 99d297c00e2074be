package io.balsa.typed;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.MessageListener;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.api.ResultWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * The types that a service and its clients exchange, with their codecs. Create one for each service, and keep it in a constant. Thread safe.
 *
 * <p>A command, query or message consists of the codec's bytes alone. A result is {@code +} followed by the codec's bytes, or for a
 * rejection {@code -} followed by an optional explanation in UTF-8.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> replies: the results of commands and queries, and messages
 */
public final class Protocol<C, Q, R> {
    private static final byte ACCEPTED = '+';
    private static final byte REJECTED = '-';

    private final String commandName;
    private final Codec.Factory codecs;
    private final Codec<C> commands;
    private final Codec<Q> queries;
    private final Codec<R> replies;
    private final Map<Class<?>, Codec<?>> states = new ConcurrentHashMap<>();

    private Protocol(Class<C> commands, Class<Q> queries, Class<R> replies, Codec.Factory codecs) {
        this.commandName = commands.getSimpleName();
        this.codecs = codecs;
        this.commands = codecs.create(commands, Codec.Use.REQUEST);
        this.queries = codecs.create(queries, Codec.Use.REQUEST);
        this.replies = codecs.create(replies, Codec.Use.REPLY);
    }

    /**
     * A protocol with {@link JacksonCodecs#json()}.
     *
     * @throws IllegalArgumentException if a type is not supported; the message names the component
     * @throws IllegalStateException if Jackson is not on the class path
     */
    public static <C, Q, R> Protocol<C, Q, R> of(Class<C> commands, Class<Q> queries, Class<R> replies) {
        try {
            Class.forName("tools.jackson.databind.ObjectMapper", false, Protocol.class.getClassLoader());
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "the default codec needs Jackson 3: add the dependency tools.jackson.core:jackson-databind,"
                            + " or pass a Codec.Factory to Protocol.of",
                    e);
        }
        return of(commands, queries, replies, JacksonCodecs.json());
    }

    /** A protocol with other codecs, which also write the snapshots. */
    public static <C, Q, R> Protocol<C, Q, R> of(
            Class<C> commands, Class<Q> queries, Class<R> replies, Codec.Factory codecs) {
        return new Protocol<>(commands, queries, replies, codecs);
    }

    /** Typed calls through a {@link io.balsa.RaftNode} or a {@link io.balsa.RaftClient}. */
    public TypedClient<C, Q, R> client(ReplicatedStateMachine cluster) {
        return new TypedClient<>(this, cluster);
    }

    /**
     * A listener for the builder of a node or client that decodes what {@link TypedStateMachine#send} sends.
     *
     * @param onMissed as {@link MessageListener#onMissed}; also called in place of a message that cannot be decoded
     */
    public MessageListener messages(Consumer<? super R> onMessage, Runnable onMissed) {
        return new MessageListener() {
            @Override
            public void onMessage(long index, DirectBuffer message, int offset, int length) {
                R decoded;
                try {
                    decoded = decodeMessage(copy(message, offset, length));
                } catch (RuntimeException e) {
                    onMissed.run();
                    return;
                }
                onMessage.accept(decoded);
            }

            @Override
            public void onMissed() {
                onMissed.run();
            }
        };
    }

    /**
     * A handler for {@link CommandFeed#poll} that decodes each command. The feed also holds commands that the state machine did not
     * {@linkplain TypedStateMachine#accepts accept}. Both callbacks receive the command's entry, which is valid only during the call.
     *
     * @param onUndecodable called for a command that is malformed, and was rejected, or that only a later release of the protocol knows.
     *     Throw from it to stop at that command
     */
    public CommandFeed.Handler feedHandler(
            BiConsumer<? super C, Command> onCommand, BiConsumer<RuntimeException, Command> onUndecodable) {
        return entry -> {
            C command;
            try {
                command = decodeCommand(entry.buffer(), entry.offset(), entry.length());
            } catch (RuntimeException e) {
                onUndecodable.accept(e, entry);
                return;
            }
            onCommand.accept(command, entry);
        };
    }

    /** A reader for {@link CommandFeed#restore} that decodes the state of a {@link TypedStateMachine}. */
    public <S> CommandFeed.SnapshotReader snapshotReader(Class<S> stateType, Consumer<? super S> onState) {
        Codec<S> codec = stateCodec(stateType);
        return snapshot -> onState.accept(codec.read(snapshot));
    }

    /** The bytes of a command, for the byte API or the simulator. */
    public byte[] encodeCommand(C command) {
        return commands.encode(command);
    }

    /** The bytes of a query, for the byte API or the simulator. */
    public byte[] encodeQuery(Q query) {
        return queries.encode(query);
    }

    /**
     * Decodes the result of an outcome.
     *
     * @throws IllegalArgumentException if the call was applied, but its result is not a reply of this protocol
     */
    public TypedOutcome<R> decode(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied applied -> decodeResult(applied.index(), applied.result());
            case Outcome.NotAppended refused -> new TypedOutcome.NotAppended<>(refused.reason());
            case Outcome.Unknown unknown -> new TypedOutcome.Unknown<>(unknown);
        };
    }

    /**
     * Decodes a message, such as one that a simulated client received.
     *
     * @throws IllegalArgumentException if it is not a reply of this protocol
     */
    public R decodeMessage(byte[] message) {
        return replies.decode(message, 0, message.length);
    }

    private TypedOutcome<R> decodeResult(long index, byte[] result) {
        if (result.length > 0 && result[0] == REJECTED) {
            String message = result.length > 1
                    ? new String(result, 1, result.length - 1, StandardCharsets.UTF_8)
                    : "the cluster rejected the command: it is not a valid " + commandName
                            + " (is a component null?), or it is too new for the nodes' release";
            return new TypedOutcome.Rejected<>(index, message);
        }
        String problem = "the call was applied at index " + index + ", but its result cannot be decoded: ";
        if (result.length == 0 || result[0] != ACCEPTED) {
            throw new IllegalArgumentException(problem + "the cluster does not run a TypedStateMachine");
        }
        try {
            return new TypedOutcome.Applied<>(index, replies.decode(result, 1, result.length - 1));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(problem + e.getMessage(), e);
        }
    }

    C decodeCommand(DirectBuffer command, int offset, int length) {
        return commands.decode(copy(command, offset, length), 0, length);
    }

    Q decodeQuery(DirectBuffer query, int offset, int length) {
        return queries.decode(copy(query, offset, length), 0, length);
    }

    byte[] encodeMessage(R message) {
        return replies.encode(message);
    }

    void writeResult(R reply, ResultWriter result) {
        byte[] bytes = replies.encode(reply);
        result.putByte(ACCEPTED).putBytes(bytes, 0, bytes.length);
    }

    static void writeRejection(String explanation, ResultWriter result) {
        byte[] bytes = explanation.getBytes(StandardCharsets.UTF_8);
        result.putByte(REJECTED).putBytes(bytes, 0, bytes.length);
    }

    /** Shared, because a host creates a state machine for each of its groups. */
    @SuppressWarnings("unchecked")
    <S> Codec<S> stateCodec(Class<S> type) {
        return (Codec<S>) states.computeIfAbsent(type, _ -> codecs.create(type, Codec.Use.STATE));
    }

    private static byte[] copy(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }
}
