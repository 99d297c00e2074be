package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.Flyweights;
import io.balsa.typed.internal.schema.Compatibility;
import io.balsa.typed.internal.schema.Limits;
import io.balsa.typed.internal.schema.OwnSchema;
import io.balsa.typed.internal.schema.Schema;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a logged command is applied or rejected. The schema in force at its place in the log decides, not the types of this
 * replica, so every replica and every replay comes to the same result. A replica that cannot follow that decision applies nothing more. Loop thread.
 */
final class CommandGate<C> {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.typed");

    final Flyweights flyweights = new Flyweights();

    private final DualCodec<C> codec;
    /** Null for an application's own codec. */
    private final @Nullable OwnSchema own;

    /** Null unless an engine stores the schema. A state machine that a test calls directly goes by its own types. */
    private @Nullable Effects engine;

    private @Nullable String inForceText;
    private OwnSchema.@Nullable Stored inForce;
    private boolean hasWarned;
    private String rejection = "";
    private boolean isRejectedBySchema;

    CommandGate(DualCodec<C> codec, @Nullable OwnSchema own) {
        this.codec = codec;
        this.own = own;
    }

    @Nullable
    OwnSchema ownSchema() {
        return own;
    }

    void attach(Effects effects) {
        engine = own != null && effects.declareSchema(own) ? effects : null;
        if (engine != null) {
            engine.checkCommandsWith(this::decode);
        }
    }

    /**
     * Decodes a logged command.
     *
     * @return null if it is rejected
     * @throws IllegalStateException if other replicas may apply it, and this one cannot
     */
    @Nullable
    C decode(Command entry) {
        DirectBuffer bytes = entry.buffer();
        int offset = entry.offset();
        int length = entry.length();
        OwnSchema.Stored stored = inForce();
        if (own != null && !admits(stored, own.schema(), bytes, offset, length)) {
            return null;
        }
        try {
            if (stored != null && codec.isBinary(bytes, offset, length)) {
                return codec.binary()
                        .decode(bytes, offset, length, stored.schema().limits(), flyweights);
            }
            return stored == null
                    ? codec.decodeWithoutSchema(bytes, offset, length)
                    : codec.decode(stored.schema(), Schema.Root.COMMANDS, bytes, offset, length);
        } catch (RuntimeException malformed) {
            if (own != null && stored != null) {
                requireMalformed(stored, own.schema(), entry);
            } else if (own != null) {
                // It precedes the first schema, and was probably applied if a later one knows it.
                for (OwnSchema.Stored later : own.known()) {
                    requireMalformed(later, own.schema(), entry);
                }
                warnOfRejection(entry.index(), malformed);
            }
            rejection = RejectionText.INVALID + codec.type.getSimpleName() + ": " + DualCodec.describe(malformed);
            isRejectedBySchema = false;
            return null;
        }
    }

    /**
     * Why {@link #decode} has just returned null for that entry. The text may differ between replicas. During a release, a command that
     * does not fit this node's types is too early as well, because the node may have the earlier release.
     */
    String rejection(Command entry) {
        String obstacle = obstacle();
        BooleanSupplier isKnown =
                () -> fitsOwnTypes(codec, Schema.Root.COMMANDS, entry.buffer(), entry.offset(), entry.length());
        boolean isEarly = isRejectedBySchema
                ? !obstacle.isEmpty() || isKnown.getAsBoolean()
                : !obstacle.isEmpty() && !isKnown.getAsBoolean();
        return isEarly ? RejectionText.tooEarly(obstacle, rejection) : rejection;
    }

    /** As {@link #rejection}, for a query that cannot be decoded. Queries go by this node's own types. */
    String queryRejection(DualCodec<?> queries, RuntimeException failure, DirectBuffer bytes, int offset, int length) {
        String obstacle = obstacle();
        String cause = RejectionText.QUERY + failure.getMessage();
        return obstacle.isEmpty() || fitsOwnTypes(queries, Schema.Root.QUERIES, bytes, offset, length)
                ? cause
                : RejectionText.tooEarly(obstacle, cause);
    }

    private String obstacle() {
        return engine == null ? "" : engine.upgradeObstacle();
    }

    private boolean fitsOwnTypes(DualCodec<?> requests, Schema.Root root, DirectBuffer bytes, int offset, int length) {
        return own != null
                && (!BinaryCodec.isBinary(bytes, offset, length)
                        || own.schema().formats().contains(Schema.BINARY))
                && requests.mismatch(own.schema(), root, bytes, offset, length) == null;
    }

    private boolean reject(String cause) {
        rejection = cause;
        isRejectedBySchema = true;
        return false;
    }

    /** Without a schema, a malformed command cannot be told from one whose type has changed. Logs off the event loop. */
    private void warnOfRejection(long index, RuntimeException cause) {
        if (hasWarned) {
            return;
        }
        hasWarned = true;
        LOG.log(
                System.Logger.Level.WARNING,
                "the command at index " + index
                        + " precedes the first stored schema, cannot be decoded, and is rejected. If its type has"
                        + " changed since it was applied, stop all nodes before they take a snapshot, and restore that"
                        + " type (see docs/develop/releasing.md#changing-types): "
                        + cause.getMessage());
    }

    /** Answers the query with which {@code balsa tail} asks for the schema. Returns false for any other query. */
    boolean answerSchemaQuery(DirectBuffer query, int offset, int length, ResultWriter result) {
        if (own == null || length != 1 || !BinaryCodec.isBinary(query, offset, length)) {
            return false;
        }
        result.putBytes(own.text().getBytes(UTF_8));
        return true;
    }

    /** As {@link Schema#keepsReplyOrder}, of the schema in force. */
    boolean keepsReplyOrder() {
        OwnSchema.Stored stored = inForce();
        return stored != null && stored.schema().keepsReplyOrder();
    }

    /** As {@link Schema#marksReplyOrder}, of the schema in force. */
    boolean marksReplyOrder() {
        OwnSchema.Stored stored = inForce();
        return stored != null && stored.schema().marksReplyOrder();
    }

    /** Replicas compare their messages, so the schema in force chooses the format for all of them. */
    boolean sendsBinary() {
        OwnSchema.Stored stored = inForce();
        return stored == null
                ? codec.writesBinary && codec.otherFormat() == null
                : stored.schema().writesBinary();
    }

    /** As {@link Effects#isRaisingVersion}. */
    boolean isRaisingVersion() {
        return engine != null && engine.isRaisingVersion();
    }

    /** As {@link Effects#emptiesUndecodableEvents}. */
    boolean emptiesUndecodableEvents() {
        return engine == null || engine.emptiesUndecodableEvents();
    }

    private boolean admits(
            OwnSchema.@Nullable Stored stored, Schema types, DirectBuffer bytes, int offset, int length) {
        boolean isBinary = BinaryCodec.isBinary(bytes, offset, length);
        if (stored == null) {
            // Release 0.2.0 wrote this part of the log, or still runs on a member. It rejects binary commands.
            requireReadable(isBinary || codec.otherFormat() != null, Schema.JSON);
            return !isBinary || reject(RejectionText.NO_SCHEMA);
        }
        if (!acceptsFormat(stored, isBinary)) {
            return reject(RejectionText.OTHER_FORMAT + stored.schema().formats());
        }
        if (stored.schema().limits().maxDepth() == Limits.NO_COMMANDS) {
            return reject(RejectionText.NO_COMMANDS);
        }
        if (stored.isSame()) {
            return true;
        }
        if (codec.mismatch(stored.schema(), Schema.Root.COMMANDS, bytes, offset, length) instanceof String mismatch) {
            return reject(RejectionText.MISMATCH + mismatch);
        }
        if (!stored.isRelated() || !codec.fits(types.withLimits(stored.schema().limits()), bytes, offset, length)) {
            throw unknownCommand(stored.schema(), types);
        }
        return true;
    }

    /**
     * For a command that this node cannot decode: throws if a stored schema knows it and this node's types do not. Unlike {@link #admits},
     * it also looks into types with Jackson annotations, most of which keep the declared names.
     */
    private void requireMalformed(OwnSchema.Stored stored, Schema types, Command entry) {
        if (stored.isSame()) {
            return;
        }
        Schema theirs = stored.schema().withPlainJson();
        Schema ours = types.withLimits(theirs.limits()).withPlainJson();
        if (codec.fits(theirs, entry.buffer(), entry.offset(), entry.length())
                && !codec.fits(ours, entry.buffer(), entry.offset(), entry.length())) {
            throw unknownCommand(theirs, ours);
        }
    }

    private static IllegalStateException unknownCommand(Schema stored, Schema types) {
        return new IllegalStateException(
                "the command fits the schema in the log, but not the types of this node, which differ in "
                        + String.join(", ", Compatibility.differences(stored, types))
                        + ". Start this node with a release of the application that knows the command");
    }

    private boolean acceptsFormat(OwnSchema.Stored stored, boolean isBinary) {
        if (isBinary) {
            requireReadable(!stored.acceptsBinary() || codec.hasBinary(), Schema.BINARY);
            return stored.acceptsBinary();
        }
        for (String format : stored.schema().formats()) {
            if (!format.equals(Schema.BINARY)) {
                requireReadable(format.equals(codec.otherFormat()), format);
                return true;
            }
        }
        return false;
    }

    private static void requireReadable(boolean isReadable, String format) {
        if (!isReadable) {
            throw new IllegalStateException("the command may be in the format " + format
                    + ", which this node cannot read: "
                    + (format.equals(Schema.JSON) ? JacksonDependency.ADVICE : "use the codec that wrote the log"));
        }
    }

    /** The same object while the schema in force stays the same. */
    @SuppressWarnings("ReferenceEquality")
    OwnSchema.@Nullable Stored inForce() {
        if (own == null) {
            return null;
        }
        String text = engine == null ? own.text() : engine.schemaInForce();
        // Storing the same reference for each command would cost a write barrier.
        if (text != inForceText) {
            if (!Objects.equals(text, inForceText)) {
                inForce = text == null ? null : own.stored(text);
            }
            inForceText = text;
        }
        return inForce;
    }
}
