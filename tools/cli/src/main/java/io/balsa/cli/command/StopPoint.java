package io.balsa.cli.command;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where {@code balsa restore} and {@code balsa replay} stop. Use it as a picocli mixin. */
final class StopPoint {
    private static final Pattern DATE_AND_TIME = Pattern.compile(
            "([+-]?\\d{4,}-\\d\\d-\\d\\d)(?:[Tt]|\\s+)(\\d\\d:\\d\\d(?::\\d\\d(?:[.,]\\d+)?)?)\\s*(.*)");

    /** The name of a zone may follow, and is ignored. */
    private static final Pattern OFFSET = Pattern.compile("(?i)(?:UTC|GMT)?(Z|[+-][\\d:]+)(?:\\s+[a-z]{3,5}|\\[.+])?");

    private final Supplier<@Nullable ZoneId> localZone;
    private final Instant now;

    @Option(names = "--to-index", paramLabel = "N", description = "Stop after the entry with this log index.")
    private @Nullable Long index;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description = "Stop after the last entry with a cluster time up to TIME: an instant (2026-03-01T13:05:00Z,"
                    + " '2026-03-01 14:05 +0100', '2026-03-01 13:05 UTC'), a date and time in this machine's time zone"
                    + " (2026-03-01T14:05), or any time as Balsa prints it.")
    private @Nullable String time;

    StopPoint() {
        this(LocalZone::find, Instant.now());
    }

    /** @param zone of a time that is given without an offset */
    StopPoint(ZoneId zone) {
        this(zone, Instant.now());
    }

    StopPoint(ZoneId zone, Instant now) {
        this(() -> zone, now);
    }

    private StopPoint(Supplier<@Nullable ZoneId> localZone, Instant now) {
        this.localZone = localZone;
        this.now = now;
    }

    boolean isGiven() {
        return index != null || time != null;
    }

    /** Inclusive; {@link Long#MAX_VALUE} when not given. */
    long index() {
        requireAtMostOne();
        if (index == null) {
            return Long.MAX_VALUE;
        }
        if (index < 1) {
            throw new UserError("--to-index must be at least 1, not " + index);
        }
        return index;
    }

    /** Inclusive, in milliseconds since the epoch; {@link Long#MAX_VALUE} when not given. */
    long timeMs() {
        requireAtMostOne();
        if (time == null) {
            return Long.MAX_VALUE;
        }
        try {
            return parse(time.strip().replaceFirst("[,;]$", "")).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new UserError(
                    "--to-time " + time + " is not a date and time; write 2026-03-01T14:05 for local time, or"
                            + " 2026-03-01T13:05:00Z for UTC",
                    e);
        }
    }

    /** How {@code --to-time} was understood, as a line to print; null when it is not given. */
    @Nullable
    String echo() {
        if (time == null) {
            return null;
        }
        Instant instant = Instant.ofEpochMilli(timeMs());
        ZoneId zone = localZone.get();
        return "--to-time is " + instant
                + (zone == null ? "" : ", which is " + LocalDateTime.ofInstant(instant, zone) + " in " + zone);
    }

    private ZoneId requireLocalZone() {
        ZoneId zone = localZone.get();
        if (zone == null) {
            throw new UserError("--to-time " + time + " is a local time, but Java does not know the rules of this"
                    + " machine's time zone; add an offset, as in 2026-07-15T14:05+02:00, or set TZ to a name such as"
                    + " Europe/Berlin");
        }
        return zone;
    }

    private void requireAtMostOne() {
        if (index != null && time != null) {
            throw new UserError("pass either --to-index or --to-time, not both");
        }
    }

    private Instant parse(String text) {
        if (text.matches("\\d{13}")) {
            // As in JSON output. Seconds would have ten digits.
            return Instant.ofEpochMilli(Long.parseLong(text));
        }
        if (text.matches("\\d\\d:\\d\\d:\\d\\d\\.\\d{3}")) {
            // As in the log of a release before 0.4.0, which has no date.
            ZoneId zone = requireLocalZone();
            LocalDateTime localNow = LocalDateTime.ofInstant(now, zone);
            LocalDateTime today = localNow.with(LocalTime.parse(text));
            return resolve(today.isAfter(localNow) ? today.minusDays(1) : today, zone);
        }
        Matcher parts = DATE_AND_TIME.matcher(text);
        if (!parts.matches()) {
            throw new DateTimeException("no date and time in " + text);
        }
        return resolve(
                LocalDateTime.parse(parts.group(1) + "T" + parts.group(2).replace(',', '.')), zoneOf(parts.group(3)));
    }

    private ZoneId zoneOf(String text) {
        Matcher offset = OFFSET.matcher(text);
        if (offset.matches()) {
            return ZoneOffset.of(offset.group(1).toUpperCase(Locale.ROOT));
        }
        String name = text.replaceFirst("^in\\s+", "");
        if (name.isEmpty() || text.equals("in " + localZone.get())) {
            return requireLocalZone();
        }
        if (name.matches("(?i)UTC|GMT")) {
            return ZoneOffset.UTC;
        }
        if (!name.contains("/")) {
            throw new DateTimeException("the abbreviation " + name + " may mean several offsets");
        }
        return ZoneId.of(name);
    }

    private static Instant resolve(LocalDateTime local, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (offsets.size() != 1) {
            throw new UserError("--to-time " + local + (offsets.isEmpty() ? " does not exist" : " occurs twice")
                    + " in " + zone + ", where the clocks change then; add an offset, as in " + local
                    + zone.getRules().getOffset(local));
        }
        return local.toInstant(offsets.getFirst());
    }
}
