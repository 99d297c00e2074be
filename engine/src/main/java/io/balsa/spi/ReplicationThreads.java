package io.balsa.spi;

import java.util.concurrent.ThreadFactory;

/**
 * Marks event loops, their carriers and the helpers that they wait for. These must not queue for a lock that the application uses too: a
 * virtual thread ahead of them takes its turn only once the JDK's scheduler has a free carrier, which a computation can delay without limit.
 *
 * @hidden Internal, not part of the API.
 */
public final class ReplicationThreads {
    private static final ThreadLocal<Boolean> IS_MARKED = ThreadLocal.withInitial(() -> false);

    private ReplicationThreads() {}

    public static boolean isCurrent() {
        return IS_MARKED.get();
    }

    public static void markCurrent(boolean isMarked) {
        IS_MARKED.set(isMarked);
    }

    /** Creates marked daemon platform threads. */
    public static ThreadFactory named(String name) {
        return body -> Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            markCurrent(true);
            body.run();
        });
    }
}
