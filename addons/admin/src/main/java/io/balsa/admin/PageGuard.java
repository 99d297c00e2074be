package io.balsa.admin;

import com.sun.net.httpserver.Headers;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Knows requests that a page of another site made a browser send. A port on loopback is open to every page that its user looks at: by
 * address, and by a name of the page's own that leads to 127.0.0.1 (DNS rebinding).
 */
final class PageGuard {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");
    private static final Pattern PORT = Pattern.compile(":\\d*$");
    private static final Set<String> OWN_SITES = Set.of("none", "same-origin");

    private final List<String> names;

    /** @param names by which this machine may be asked, in small letters */
    PageGuard(List<String> names) {
        this.names = names;
    }

    /** Why a request is refused, or null. */
    @Nullable
    String objection(Headers request) {
        String asked = request.getFirst("Host");
        if (asked == null) {
            // No browser leaves it out.
            return null;
        }
        String host = lower(asked);
        String name = PORT.matcher(host).replaceFirst("");
        if (!NUMBER.matcher(name).matches() && !name.equals("localhost") && !names.contains(name)) {
            return "the host name \"" + printable(name)
                    + "\" is not allowed: use this machine's address, or list the name in balsa.admin.names";
        }
        String origin = request.getFirst("Origin");
        String site = request.getFirst("Sec-Fetch-Site");
        boolean isOfPage =
                origin != null && !lower(origin).replaceFirst("^https?://", "").equals(host)
                        || site != null && !OWN_SITES.contains(lower(site));
        return isOfPage ? "cross-site requests are rejected" : null;
    }

    private static String lower(@Nullable String text) {
        return text == null ? "" : text.strip().toLowerCase(Locale.ROOT);
    }

    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), 100)).replaceAll("[^\\w.:\\[\\]-]", "?");
    }
}
