package io.balsa.spi;

import java.util.concurrent.ThreadFactory;

/**
 * Marks event loops, their carriers and the helpers that they wait for. These must not queue for a lock that the application uses too: a
 * virtual thread ahead of them takes its turn only once the JDK's scheduler has a free carrier, which a computation can delay without limit.
 *
 * @hidden Internal, not part of the API.
 */
public final class ReplicationThreads {
    private static final ThreadLocal<Boolean> IS_MARKED = ThreadLocal.withInitial(
            () -> Thread.currentThread() instanceof UninterruptibleThread own && own.isForReplication);

    private ReplicationThreads() {}

    public static boolean isCurrent() {
        return IS_MARKED.get();
    }

    public static void markCurrent(boolean isMarked) {
        IS_MARKED.set(isMarked);
    }

    /** Creates marked threads, which are otherwise as those of {@link HelperThreads#create}. */
    public static ThreadFactory named(String name) {
        return body -> new UninterruptibleThread(name, body, true);
    }
}
