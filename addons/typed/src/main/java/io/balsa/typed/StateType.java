package io.balsa.typed;

import io.balsa.typed.internal.schema.OwnSchema;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The type of a state, with the types that earlier releases stored and the functions that convert them. Immutable.
 *
 * {@snippet :
 * StateType<Totals> type = StateType.of(Long.class).convertedTo(Totals.class, sum -> new Totals(sum, 0));
 * }
 *
 * <p>The types are numbered as <i>revisions</i>, from 1, and a snapshot records its revision. When it is read, it passes through every
 * later function.
 *
 * @param <S> the current type
 */
public final class StateType<S> {
    final Class<S> current;
    final Revisions revisions;
    /** From each revision to the next. */
    private final List<Function<Object, Object>> conversions;

    /** The types without their functions, which identify a schema. */
    record Revisions(int first, List<Class<?>> types) {
        int last() {
            return first + types.size() - 1;
        }

        Class<?> typeOf(int revision) {
            return types.get(revision - first);
        }
    }

    private StateType(Class<S> current, Revisions revisions, List<Function<Object, Object>> conversions) {
        this.current = current;
        this.revisions = revisions;
        this.conversions = conversions;
    }

    /** Revision 1: the class that the state machine passed to its constructor before its first conversion. */
    public static <S> StateType<S> of(Class<S> type) {
        return atRevision(1, type);
    }

    /** Starts at a later revision, so that you can delete the earlier types. Their snapshots and backups are then refused. */
    public static <S> StateType<S> atRevision(int revision, Class<S> type) {
        if (revision < 1) {
            throw new IllegalArgumentException("revisions are numbered from 1, not " + revision);
        }
        return new StateType<>(type, new Revisions(revision, List.of(type)), List.of());
    }

    /**
     * Adds the next revision.
     *
     * @param conversion a pure function, which any thread may call. Replicas call it at different indexes, so converting before or after a
     *     command of the earlier release must give the same state, and the earlier initial state must convert to the new one. It may reuse
     *     parts of its argument
     */
    @SuppressWarnings("unchecked") // each function is only given values of its revision
    public <T> StateType<T> convertedTo(Class<T> next, Function<? super S, ? extends T> conversion) {
        Objects.requireNonNull(conversion, "conversion");
        return new StateType<>(
                next,
                new Revisions(revisions.first, append(revisions.types, next)),
                append(conversions, state -> conversion.apply((S) state)));
    }

    private static <E> List<E> append(List<E> list, E last) {
        List<E> longer = new ArrayList<>(list);
        longer.add(last);
        return List.copyOf(longer);
    }

    /**
     * Reads a state of any known revision, and converts it to the current one.
     *
     * @param codecs the codec of a type at a revision
     */
    @SuppressWarnings("unchecked")
    S read(InputStream snapshot, BiFunction<Class<?>, Integer, DualCodec<?>> codecs) throws IOException {
        if (!codecs.apply(current, revisions.last()).isBuiltIn()) {
            return (S) codecs.apply(current, revisions.last()).read(snapshot);
        }
        RevisionHeader header = RevisionHeader.read(snapshot);
        int stored = header.revision();
        if (stored < revisions.first || stored > revisions.last()) {
            throw new IOException(OwnSchema.unknownRevision(stored, revisions.last()));
        }
        Object state = codecs.apply(revisions.typeOf(stored), stored).readValue(header.rest());
        for (int from = stored; from < revisions.last(); from++) {
            try {
                state = Objects.requireNonNull(
                        conversions.get(from - revisions.first).apply(state), "it returned null");
            } catch (RuntimeException e) {
                throw new IOException(
                        "the function that converts the state from %s to %s failed: %s. The snapshot is intact: correct the function"
                                .formatted(
                                        revisions.typeOf(from).getSimpleName(),
                                        revisions.typeOf(from + 1).getSimpleName(),
                                        e),
                        e);
            }
        }
        return (S) state;
    }
}
