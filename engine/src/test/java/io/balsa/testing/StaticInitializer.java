package io.balsa.testing;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Runs code in the initializer of a class that many virtual threads need. Each keeps its carrier, so the JDK's scheduler has none left. */
public final class StaticInitializer {
    private static final int CARRIERS = Runtime.getRuntime().availableProcessors();
    private static final ScopedValue<Runnable> BODY = ScopedValue.newInstance();

    private StaticInitializer() {}

    /** Each run defines a copy of this class. */
    static final class Template {
        static {
            runBody();
        }

        private Template() {}
    }

    static void runBody() {
        BODY.get().run();
    }

    /** After a minute the body is interrupted, which frees the carriers for later tests. */
    public static <T> T run(Callable<T> body) throws Exception {
        Class<?> type = copyOfTemplate();
        CountDownLatch pinned = new CountDownLatch(CARRIERS);
        FutureTask<T> task = new FutureTask<>(() -> {
            pinned.await();
            return body.call();
        });
        for (int i = 0; i < Math.max(16, CARRIERS); i++) {
            Thread.startVirtualThread(() -> ScopedValue.where(BODY, task).run(() -> {
                pinned.countDown();
                initialize(type);
            }));
        }
        try {
            return task.get(Long.getLong("initializer.seconds", 60), TimeUnit.SECONDS);
        } finally {
            task.cancel(true);
        }
    }

    private static Class<?> copyOfTemplate() throws IOException, IllegalAccessException {
        try (InputStream bytes = StaticInitializer.class.getResourceAsStream("StaticInitializer$Template.class")) {
            return MethodHandles.lookup()
                    .defineHiddenClass(Objects.requireNonNull(bytes).readAllBytes(), false)
                    .lookupClass();
        }
    }

    private static void initialize(Class<?> type) {
        try {
            MethodHandles.lookup().ensureInitialized(type);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
