package io.balsa.harness;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.Isolated;

/** Extends {@link Isolated} to Surefire's other forks, for a class that needs all processors. JUnit applies it to every class of this module. */
public final class ForkIsolation implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        Class<?> tests = context.getRequiredTestClass();
        if (tests.isAnnotationPresent(Nested.class)) {
            return;
        }
        Path path = Files.createDirectories(Path.of("target")).resolve("forks.lock");
        FileChannel file = FileChannel.open(path, CREATE, READ, WRITE);
        // The store closes the file after the class, which releases the lock.
        context.getStore(ExtensionContext.Namespace.GLOBAL).put(ForkIsolation.class, file);
        // The first byte keeps further classes from starting while an isolated one waits.
        try (FileLock _ = file.lock(0, 1, false)) {
            file.lock(1, 1, !tests.isAnnotationPresent(Isolated.class));
        }
    }
}
