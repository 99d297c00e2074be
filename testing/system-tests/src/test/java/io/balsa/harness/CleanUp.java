package io.balsa.harness;

import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Closes what a test or its class has opened, newest first: after its {@code @AfterEach} methods, and before its temporary directories are
 * deleted. Also logs the output of a failed test's programs, and why a test was skipped. JUnit applies it to every test of this module.
 */
public final class CleanUp
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, TestWatcher {
    private static final System.Logger LOG = System.getLogger("io.balsa.harness");
    /** The resources of this JVM, of each enclosing class, and of the running test. */
    private static final List<List<AutoCloseable>> SCOPES = new ArrayList<>();

    static {
        enter();
        Runtime.getRuntime().addShutdownHook(new Thread(CleanUp::closeAll));
    }

    /** Closes the resource when the running test ends, or the class if no test runs. */
    public static synchronized <T extends AutoCloseable> T later(T resource) {
        SCOPES.getLast().addFirst(resource);
        return resource;
    }

    private static synchronized void enter() {
        SCOPES.add(new ArrayList<>());
    }

    private static synchronized void leave(ExtensionContext context) {
        List<AutoCloseable> resources = SCOPES.removeLast();
        for (AutoCloseable resource : resources) {
            if (context.getExecutionException().isPresent() && resource instanceof Program program) {
                LOG.log(System.Logger.Level.WARNING, "{0} printed:\n{1}", program, program.logTail());
            }
        }
        CloseHelper.closeAll(resources);
    }

    private static synchronized void closeAll() {
        // A copy, because closing a resource may run a program, which registers itself.
        SCOPES.reversed().forEach(scope -> CloseHelper.quietCloseAll(List.copyOf(scope)));
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        leave(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context);
    }

    @Override
    public void testAborted(ExtensionContext context, @Nullable Throwable cause) {
        LOG.log(
                System.Logger.Level.WARNING,
                "SKIPPED {0}: {1}",
                context.getRequiredTestMethod(),
                String.valueOf(cause));
    }
}
