package io.balsa.api;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Attaches a value to an instance of a record such as {@link Outcome.Unknown}, for as long as that is reachable. The record cannot hold it: another
 * component would break the patterns of released programs. Any thread.
 *
 * @hidden Internal, not part of the API.
 */
public final class OutcomeTable<V> {
    static final OutcomeTable<CommandId> IDS = new OutcomeTable<>();

    private final Map<Key, V> values = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    public void put(Object outcome, V value) {
        for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
            values.remove(gone);
        }
        values.put(new Key(outcome, collected), value);
    }

    public @Nullable V get(Object outcome) {
        return values.get(new Key(outcome, null));
    }

    /** Compares by identity: equal outcomes belong to different commands. */
    private static final class Key extends WeakReference<Object> {
        private final int hash;

        Key(Object outcome, @Nullable ReferenceQueue<Object> queue) {
            super(outcome, queue);
            hash = System.identityHashCode(outcome);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object outcome = get();
            return this == other || (other instanceof Key that && outcome != null && that.refersTo(outcome));
        }
    }
}
