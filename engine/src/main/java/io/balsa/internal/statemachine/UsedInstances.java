package io.balsa.internal.statemachine;

import io.balsa.api.StateMachine;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a state machine that a node, a group or a replay of this process has or had. It holds their state, to which a log would be applied a
 * second time. Any thread.
 */
public final class UsedInstances {
    private static final Map<Instance, String> OWNERS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    private UsedInstances() {}

    /** Starts what runs a state machine. If it throws, it has applied nothing. */
    @FunctionalInterface
    public interface Start<T, E extends Exception> {
        T run() throws E;
    }

    /** Compared by identity, because two new state machines may be equal. Weak, so that a deleted group leaves nothing behind. */
    private static final class Instance extends WeakReference<Object> {
        private final int hash;

        Instance(Object referent) {
            super(referent, COLLECTED);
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

    /**
     * Gives the state machine to an owner for good, unless the start fails.
     *
     * @param advice tells the user where to pass a new instance
     * @throws IllegalStateException unless the state machine is new, or has no fields
     */
    public static <T, E extends Exception> T claim(StateMachine machine, String owner, String advice, Start<T, E> start)
            throws E {
        while (COLLECTED.poll() instanceof Instance gone) {
            OWNERS.remove(gone);
        }
        Instance instance = new Instance(machine);
        String earlier = OWNERS.putIfAbsent(instance, owner);
        if (earlier != null && hasFields(machine.getClass())) {
            throw new IllegalStateException(owner + " was given the state machine of " + earlier + "; " + advice);
        }
        try {
            return start.run();
        } catch (Throwable e) {
            OWNERS.remove(instance);
            throw e;
        }
    }

    /** As {@link #claim}, for what the factory of a host has returned. */
    public static StateMachine claimForGroup(@Nullable StateMachine machine, String group) {
        if (machine == null) {
            throw new IllegalStateException(".stateMachines(...) returned null for group " + group);
        }
        return claim(
                machine,
                "group " + group,
                ".stateMachines(...) must return a new instance for each call",
                () -> machine);
    }

    private static boolean hasFields(@Nullable Class<?> type) {
        return type != null
                && (Stream.of(type.getDeclaredFields()).anyMatch(field -> !Modifier.isStatic(field.getModifiers()))
                        || hasFields(type.getSuperclass()));
    }
}
