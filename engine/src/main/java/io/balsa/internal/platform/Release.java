package io.balsa.internal.platform;

/** This release of Balsa. Not read from a manifest, because in a shaded jar that is the application's. */
public final class Release {
    private Release() {}

    /** ShadedJarTest compares it with the version of the build. */
    public static String name() {
        return "0.11.0";
    }
}
