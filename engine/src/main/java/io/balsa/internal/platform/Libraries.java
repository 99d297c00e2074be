package io.balsa.internal.platform;

import java.lang.reflect.Field;
import java.util.List;
import java.util.function.Supplier;

/** Explains a start that fails because the application's build has chosen another version of one of Balsa's libraries, or the JVM restricts one. */
public final class Libraries {
    /** LibrariesTest compares the versions with those of the build. */
    static final List<Library> ALL = List.of(
            new Library("io.aeron", "io.aeron:aeron-all", "1.51.0"),
            new Library("org.agrona", "org.agrona:agrona", "2.4.1"),
            new Library("net.openhft", "net.openhft:chronicle-queue", "2026.4"),
            new Library("org.HdrHistogram", "org.hdrhistogram:HdrHistogram", "2.2.2"));

    private static final int MAX_CAUSES = 16;

    record Library(String rootPackage, String artifact, String version) {}

    private Libraries() {}

    /** Runs a start. A linkage error that names a library becomes an {@link IllegalStateException} with the fix. */
    public static <T> T explaining(Supplier<T> start) {
        try {
            return start.get();
        } catch (LinkageError | RuntimeException e) {
            Throwable cause = e;
            for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
                if (cause instanceof LinkageError error) {
                    explain(error, e);
                }
            }
            throw e;
        }
    }

    private static void explain(LinkageError error, Throwable failure) {
        String message = String.valueOf(error.getMessage()).replace('/', '.');
        if (error instanceof ExceptionInInitializerError || message.startsWith("Could not initialize")) {
            if (isUnsafeDenied()) {
                throw new IllegalStateException(
                        "the JVM lacks --sun-misc-unsafe-memory-access=allow, which Chronicle needs: start it with"
                                + " java @jvm.args, and without =deny",
                        failure);
            }
            return;
        }
        // Of a missing method only its owner counts, not the types of its result and parameters.
        String subject = error instanceof NoSuchMethodError ? message.replaceAll("^\\S+ |\\(.*", "") : message;
        for (Library library : ALL) {
            if (subject.contains(library.rootPackage() + ".")) {
                throw new IllegalStateException(
                        "Balsa needs " + library.artifact() + ":" + library.version()
                                + ", and the class path lacks it or has another version of " + library.rootPackage()
                                + ". Use that version, and exclude other jars with that package (mvn dependency:tree"
                                + " lists them): "
                                + error,
                        failure);
            }
        }
    }

    /** Tries it, because the default depends on the JDK. */
    private static boolean isUnsafeDenied() {
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            unsafe.getMethod("arrayBaseOffset", Class.class).invoke(instance.get(null), byte[].class);
            return false;
        } catch (ReflectiveOperationException e) {
            return e.getCause() instanceof UnsupportedOperationException;
        }
    }
}
