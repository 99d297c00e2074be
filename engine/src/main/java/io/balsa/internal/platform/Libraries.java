package io.balsa.internal.platform;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Explains a start that fails because the application's build has chosen another version of one of Balsa's libraries, or the JVM restricts one or lacks a module. */
public final class Libraries {
    /** LibrariesTest compares the versions with those of the build. */
    static final List<Library> ALL = List.of(
            new Library("io.aeron", "io.aeron:aeron-all", "1.51.0"),
            new Library("org.agrona", "org.agrona:agrona", "2.4.1"),
            new Library("net.openhft", "net.openhft:chronicle-queue", "2026.4"),
            new Library("org.HdrHistogram", "org.hdrhistogram:HdrHistogram", "2.2.2"));

    /** The optional modules of the JDK that Balsa's libraries use, by the names of their classes. */
    private static final Map<String, String> MODULES = new TreeMap<>(Map.of(
            "com.sun.management.", "jdk.management",
            "java.lang.management.", "java.management",
            "java.sql.", "java.sql",
            "java.util.logging.", "java.logging",
            "javax.management.", "java.management",
            "javax.naming.", "java.naming",
            "javax.xml.", "java.xml",
            "org.w3c.dom.", "java.xml",
            "sun.misc.", "jdk.unsupported"));

    private static final int MAX_CAUSES = 16;

    record Library(String rootPackage, String artifact, String version) {}

    private Libraries() {}

    /** Runs a start. A linkage error that names a library becomes an {@link IllegalStateException} with the fix. */
    public static <T> T explaining(Supplier<T> start) {
        try {
            return start.get();
        } catch (LinkageError | RuntimeException e) {
            explainMissingModule(e);
            Throwable cause = e;
            for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
                if (cause instanceof LinkageError error) {
                    explain(error, e);
                } else if (cause instanceof IllegalCallerException
                        && !Libraries.class.getModule().isNativeAccessEnabled()) {
                    throw new IllegalStateException(
                            "the JVM lacks --enable-native-access=ALL-UNNAMED: start it with java @jvm.args, or add"
                                    + " this flag",
                            e);
                }
            }
            throw e;
        }
    }

    /** For a module that would be missed only after the start. */
    public static void requireModule(String module) {
        requireModule(module, null);
    }

    /** @throws IllegalStateException if the failure comes from a class of the JDK that this runtime lacks */
    public static void explainMissingModule(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            if (cause instanceof LinkageError || cause instanceof ClassNotFoundException) {
                // The JVM gives the name of the class only in the message.
                String message = String.valueOf(cause.getMessage()).replace('/', '.');
                MODULES.forEach((prefix, module) -> {
                    if (message.contains(prefix)) {
                        requireModule(module, failure);
                    }
                });
            }
        }
    }

    private static void requireModule(String module, @Nullable Throwable failure) {
        if (ModuleLayer.boot().findModule(module).isEmpty()) {
            throw new IllegalStateException(
                    "this Java runtime lacks the module " + module
                            + ": add it to jlink's --add-modules, or use a full JDK. docs/develop/embedding.md lists"
                            + " the modules that Balsa needs",
                    failure);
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
