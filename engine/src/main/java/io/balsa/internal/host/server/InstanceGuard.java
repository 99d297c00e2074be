package io.balsa.internal.host.server;

import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.spi.CarrierSafeLogger;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Refuses a state machine that another replica of this host has or had, because it holds that replica's data. Any thread but the shard. */
final class InstanceGuard {
    private static final System.Logger LOG = new CarrierSafeLogger(Shard.LOGGER);

    private final Set<Class<?>> warnedClasses = ConcurrentHashMap.newKeySet();
    private final Map<Instance, String> groupNames = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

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
    StateMachine requireNew(@Nullable StateMachine machine, String group) {
        if (machine == null) {
            throw new IllegalStateException(".stateMachines(...) returned null for group " + group);
        }
        while (collected.poll() instanceof Instance gone) {
            groupNames.remove(gone);
        }
        String owner = groupNames.putIfAbsent(new Instance(machine, collected), group);
        if (owner != null && hasFields(machine.getClass())) {
            throw new IllegalStateException("group " + group + " was given the state machine of group " + owner
                    + "; .stateMachines(...) must return a new instance for each call");
        }
        StateInspector inspector = machine.stateInspector();
        for (Object part : inspector == null ? List.of() : inspector.mutableParts()) {
            owner = groupNames.putIfAbsent(new Instance(part, collected), group);
            // Only a warning: the part may be a constant, or be copied before each change.
            if (owner != null && warnedClasses.add(machine.getClass())) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the initial state of group " + group + " shares a mutable "
                                + part.getClass().getSimpleName() + " with that of group " + owner
                                + "; if a command changes it, the groups corrupt each other. Make a new state for each"
                                + " state machine");
            }
        }
        return machine;
    }

    private static boolean hasFields(@Nullable Class<?> type) {
        return type != null
                && (Stream.of(type.getDeclaredFields()).anyMatch(field -> !Modifier.isStatic(field.getModifiers()))
                        || hasFields(type.getSuperclass()));
    }
}
