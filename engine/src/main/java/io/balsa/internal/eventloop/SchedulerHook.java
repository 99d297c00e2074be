package io.balsa.internal.eventloop;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** JDK 25 has no public way to choose a virtual thread's scheduler. This is its private constructor for that, and its default scheduler. */
record SchedulerHook(Constructor<?> builder, Executor defaultScheduler) {
    /** Null on a JVM that lacks the constructor or does not open it. */
    static final @Nullable SchedulerHook OF_THIS_JVM = find();

    private static @Nullable SchedulerHook find() {
        try {
            Constructor<?> builder = Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
                    .getDeclaredConstructor(Executor.class);
            Method scheduler = Class.forName("java.lang.VirtualThread").getDeclaredMethod("defaultScheduler");
            builder.setAccessible(true);
            scheduler.setAccessible(true);
            SchedulerHook hook = new SchedulerHook(builder, (Executor) scheduler.invoke(null));
            // A JVM without continuations refuses only here.
            return hook.newThread(Runnable::run, "", () -> {}).isVirtual() ? hook : null;
        } catch (ReflectiveOperationException | RuntimeException missing) {
            return null;
        }
    }

    Thread newThread(Executor scheduler, String name, Runnable body) {
        try {
            return ((Thread.Builder) builder.newInstance(scheduler)).name(name).unstarted(body);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("could not create the virtual thread " + name, e);
        }
    }
}
