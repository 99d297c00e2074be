package io.balsa.internal.replay;

import org.jspecify.annotations.Nullable;

/** Sets the context class loader of this thread until it is closed. {@link java.util.ServiceLoader} and many libraries search that loader. */
public final class ContextLoader implements AutoCloseable {
    private final @Nullable ClassLoader previous = Thread.currentThread().getContextClassLoader();

    public ContextLoader(@Nullable ClassLoader loader) {
        Thread.currentThread().setContextClassLoader(loader);
    }

    @Override
    public void close() {
        Thread.currentThread().setContextClassLoader(previous);
    }
}
