package io.balsa.typed;

/** Detects Jackson, which is optional, without initializing it. */
final class JacksonDependency {
    static final String ADVICE = "add the dependency tools.jackson.core:jackson-databind in version 3.1 or later";

    private JacksonDependency() {}

    static void require() {
        if (!isPresent()) {
            throw new IllegalStateException("JSON needs Jackson 3: " + ADVICE + ", or use Protocol.binary");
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
