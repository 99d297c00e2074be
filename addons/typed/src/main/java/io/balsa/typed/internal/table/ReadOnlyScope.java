package io.balsa.typed.internal.table;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The time in which a thread runs a method that not every replica runs, such as a query. A write in it would make the replicas diverge, so
 * tables refuse it, except those that were made in the same scope. A table does not know its state machine, so it asks the thread.
 */
public final class ReadOnlyScope implements AutoCloseable {
    /** Null on a thread that has opened none: a value would keep this class loaded for as long as an application's thread lives. */
    private static final ThreadLocal<@Nullable ReadOnlyScope> OF_THREAD = new ThreadLocal<>();

    /** The open scopes of all threads, which spares most writes the thread local. A thread needs to see only its own. */
    private static final AtomicInteger OPEN = new AtomicInteger();

    private static final AtomicLong LAST_ID = new AtomicLong();

    private String method = "";
    /** A state machine may delegate to another. */
    private int depth;
    /** 0 until a table is made in this scope. */
    private long id;

    /** Nothing was changed. */
    public static final class RefusedWriteException extends UnsupportedOperationException {
        private static final long serialVersionUID = 1;

        private RefusedWriteException(String message) {
            super(message);
        }
    }

    private ReadOnlyScope() {}

    /** Allocates nothing after a thread's first call. The same thread must close the scope. */
    public static ReadOnlyScope open(String method) {
        ReadOnlyScope scope = OF_THREAD.get();
        if (scope == null) {
            scope = new ReadOnlyScope();
            OF_THREAD.set(scope);
        }
        if (scope.depth++ == 0) {
            scope.method = method;
            scope.id = 0;
            OPEN.incrementAndGet();
        }
        return scope;
    }

    @Override
    public void close() {
        if (--depth == 0) {
            OPEN.decrementAndGet();
        }
    }

    /** Ends the scope that this thread has opened. */
    static void closeCurrent() {
        Objects.requireNonNull(OF_THREAD.get()).close();
    }

    /** Identifies this thread's scope among all; 0 if it is in none. */
    static long currentId() {
        ReadOnlyScope scope = current();
        if (scope == null) {
            return 0;
        }
        if (scope.id == 0) {
            scope.id = LAST_ID.incrementAndGet();
        }
        return scope.id;
    }

    /** @param madeIn the {@link #currentId} at which the table was made */
    static void requireWritable(long madeIn) {
        ReadOnlyScope scope = current();
        if (scope != null && (madeIn == 0 || madeIn != scope.id)) {
            throw scope.refusal("a Table");
        }
    }

    /** The exception for a write to something in this scope. */
    public RefusedWriteException refusal(String target) {
        return new RefusedWriteException(
                target + " cannot be changed in " + method + "(), which must only read: change it in apply()");
    }

    private static @Nullable ReadOnlyScope current() {
        if (OPEN.getPlain() == 0) {
            return null;
        }
        ReadOnlyScope scope = OF_THREAD.get();
        return scope == null || scope.depth == 0 ? null : scope;
    }
}
