package io.balsa.internal.host.server;

import io.balsa.api.StateMachine;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Refuses a state machine that another replica of a host in this process has or had, because it holds that replica's data. Any thread but the shard. */
final class InstanceGuard {
    private static final Map<Instance, String> GROUP_NAMES = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    private InstanceGuard() {}

    /** Compared by identity, because two new state machines may be equal. Weak, so that a deleted group leaves nothing behind. */
    private static final class Instance extends WeakReference<Object> {
        private final int hash;

        Instance(Object referent, ReferenceQueue<Object> queue) {
            super(referent, queue);
            hash = System.identityHashCode(referent);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object referent = get();
            return other == this
                    || (referent != null && other instanceof Instance instance && instance.refersTo(referent));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /** @throws IllegalStateException unless the state machine is new, or has no fields */
    static StateMachine requireNew(@Nullable StateMachine machine, String group) {
        if (machine == null) {
            throw new IllegalStateException(".stateMachines(...) returned null for group " + group);
        }
        while (COLLECTED.poll() instanceof Instance gone) {
            GROUP_NAMES.remove(gone);
        }
        String owner = GROUP_NAMES.putIfAbsent(new Instance(machine, COLLECTED), group);
        if (owner != null && hasFields(machine.getClass())) {
            throw new IllegalStateException("group " + group + " was given the state machine of group " + owner
                    + "; .stateMachines(...) must return a new instance for each call");
        }
        return machine;
    }

    private static boolean hasFields(@Nullable Class<?> type) {
        return type != null
                && (Stream.of(type.getDeclaredFields()).anyMatch(field -> !Modifier.isStatic(field.getModifiers()))
                        || hasFields(type.getSuperclass()));
    }
}
