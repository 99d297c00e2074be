package io.balsa.cli.command;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * This machine's time zone. For a zone that it cannot identify, such as a POSIX rule in {@code TZ}, the JDK silently uses a fixed offset, so
 * local times are wrong for a part of the year. It also reads {@code TZ=GMT+1} with the opposite sign.
 */
final class LocalZone {
    private static final Pattern FALLBACK = Pattern.compile("GMT([+-].*)?");

    /** Without a rule for summer. The offset counts westwards. */
    private static final Pattern FIXED_POSIX =
            Pattern.compile("(?:<[^>]+>|[A-Za-z]{3,})([+-]?)(\\d\\d?)(?::(\\d\\d))?");

    private LocalZone() {}

    /** Null if it is not known. */
    static @Nullable ZoneId find() {
        ZoneId assumed = ZoneId.systemDefault();
        ZoneId zone = of(assumed, System.getenv("TZ"));
        return assumed.equals(zone) || isSetByProperty() ? assumed : zone;
    }

    /** The JDK sets the property itself, so its value does not tell. */
    private static boolean isSetByProperty() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(argument -> argument.matches("-Duser\\.timezone=.+"));
    }

    /**
     * @param assumed the JDK's default zone
     * @param variable the value of {@code TZ}
     */
    static @Nullable ZoneId of(ZoneId assumed, @Nullable String variable) {
        if (!FALLBACK.matcher(assumed.getId()).matches()) {
            return assumed;
        }
        if (variable == null || variable.isEmpty()) {
            return assumed.getId().equals("GMT") ? assumed : null;
        }
        String name = nameOf(variable.replaceFirst("^:", ""));
        if (ZoneId.getAvailableZoneIds().contains(name)) {
            return ZoneId.of(name);
        }
        Matcher fixed = FIXED_POSIX.matcher(name);
        if (!fixed.matches()) {
            return null;
        }
        int minutes =
                60 * Integer.parseInt(fixed.group(2)) + (fixed.group(3) == null ? 0 : Integer.parseInt(fixed.group(3)));
        int seconds = (fixed.group(1).equals("-") ? 60 : -60) * minutes;
        return seconds == assumed.getRules().getOffset(Instant.EPOCH).getTotalSeconds() ? assumed : null;
    }

    /** The variable may name a file of the zone database, or a link to one. */
    private static String nameOf(String text) {
        String file;
        try {
            file = text.startsWith("/") ? Path.of(text).toRealPath().toString() : text;
        } catch (IOException | InvalidPathException unreadable) {
            return text;
        }
        return file.replaceFirst("^.*/zoneinfo/(posix/)?", "");
    }
}
