package io.balsa.visualizer.web;

import com.sun.net.httpserver.Headers;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Who may ask: the page itself, by an address or by the name that the site was given. A page of another site could else ask through its
 * reader's browser, also by a name of its own that it made to lead here (DNS rebinding). A link from there is no such question: pages of
 * documents lead to lessons.
 */
final class Visitors {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");
    private static final Pattern PORT = Pattern.compile(":\\d*$");

    private final String name;

    /** {@code name}: by which the site was told where to listen; an address needs none. */
    Visitors(String name) {
        this.name = lower(name);
    }

    boolean admit(Headers headers) {
        String asked = lower(headers.getFirst("Host"));
        String origin = headers.getFirst("Origin");
        return isOurs(PORT.matcher(asked).replaceFirst(""))
                && (origin == null || lower(origin).equals("http://" + asked));
    }

    private boolean isOurs(String host) {
        return NUMBER.matcher(host).matches() || host.equals("localhost") || host.equals(name) && !host.isEmpty();
    }

    private static String lower(@Nullable String text) {
        return text == null ? "" : text.strip().toLowerCase(Locale.ROOT);
    }
}
