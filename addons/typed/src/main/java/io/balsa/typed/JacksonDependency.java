package io.balsa.typed;

import io.balsa.internal.platform.Libraries;
import java.security.CodeSource;
import java.util.function.Supplier;

/** Detects Jackson, which is optional, without initializing it. */
final class JacksonDependency {
    static final String ADVICE = "add the dependency tools.jackson.core:jackson-databind in version 3.1 or later";

    private JacksonDependency() {}

    static void require() {
        if (!isPresent()) {
            throw new IllegalStateException("JSON needs Jackson 3: " + ADVICE + ", or use Protocol.binary");
        }
    }

    /** Runs code that loads Jackson's classes, and names the jars if they do not fit each other. */
    static <T> T link(Supplier<T> code) {
        try {
            return code.get();
        } catch (LinkageError e) {
            Libraries.explainMissingModule(e);
            throw new IllegalStateException(
                    "Jackson cannot be loaded (" + e + "), probably because its jars are of different releases:"
                            + " jackson-databind is " + locate("tools.jackson.databind.JavaType")
                            + ", jackson-core is " + locate("tools.jackson.core.Version")
                            + ", and jackson-annotations is " + locate("com.fasterxml.jackson.annotation.JsonInclude")
                            + ". Import tools.jackson:jackson-bom before any other BOM that sets their versions,"
                            + " or use Protocol.binary without jackson-databind",
                    e);
        }
    }

    private static String locate(String name) {
        try {
            CodeSource source = Class.forName(name, false, JacksonDependency.class.getClassLoader())
                    .getProtectionDomain()
                    .getCodeSource();
            return source == null ? "of unknown origin" : String.valueOf(source.getLocation());
        } catch (ClassNotFoundException | LinkageError e) {
            return "missing or incomplete";
        }
    }

    /** Looks for a class that came with 3.1. An older Jackson, which the application may have for itself, counts as none. */
    static boolean isPresent() {
        try {
            Class.forName(
                    "tools.jackson.databind.ser.std.DelegatingSerializer",
                    false,
                    JacksonDependency.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            return false;
        }
    }
}
