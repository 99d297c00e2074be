package io.balsa.config;

import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Expands {@code ~} in paths that no shell has seen: in configuration files, and in options such as {@code --config=~/node.conf}.
 *
 * @hidden Internal, not part of the API.
 */
public final class HomePaths {
    private static final Pattern OTHER_USER = Pattern.compile("~[^/]+/.*");
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\{\\w+}|[A-Za-z_]\\w*)(/.*)?");

    private HomePaths() {}

    /**
     * The path that a text names. A leading {@code ~} is the home directory: that in the environment variable {@code HOME}, or else in the
     * system property {@code user.home}.
     *
     * @throws IllegalArgumentException when the text is no path, or begins with something else that only a shell expands; the message says
     *     what to write
     */
    public static Path expand(String text) {
        if (isUnderHome(text)) {
            return Path.of(home(text), text.substring(1));
        }
        if (OTHER_USER.matcher(text).matches()) {
            throw refusal(text, "begins with the home directory of a named user, which is not expanded");
        }
        if (VARIABLE.matcher(text).matches()) {
            throw refusal(text, "begins with a variable, which is not expanded within quotes");
        }
        return Path.of(text);
    }

    static boolean isUnderHome(String text) {
        return text.equals("~") || text.startsWith("~/");
    }

    private static String home(String text) {
        String variable = System.getenv("HOME");
        String home = variable == null || variable.isEmpty() ? System.getProperty("user.home", "") : variable;
        if (!Path.of(home).isAbsolute()) {
            throw refusal(text, "begins with the home directory, and this user has none");
        }
        return home;
    }

    private static IllegalArgumentException refusal(String text, String why) {
        return new IllegalArgumentException(Quantities.quoted(text) + " " + why
                + "; write the whole path, or put ./ before it" + " for a folder of exactly that name");
    }
}
