package io.balsa.cli.command;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.cli.backup.FollowSettings;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code balsa backup --follow}. Sizes and durations are written as in a configuration file. */
final class FollowOptions {
    private static final String KEY = "value";
    private static final Duration LONGEST = Duration.ofDays(36_500);

    @Option(
            names = "--retain",
            paramLabel = "DURATION",
            description = "With --follow: keep every point of this period restorable (default: ${DEFAULT-VALUE}).")
    private String retain = "7d";

    @Option(
            names = "--max-size",
            paramLabel = "SIZE",
            description = "With --follow: drop the oldest points while the directory is larger, such as 100GiB. The"
                    + " newest snapshot and the log after it always stay (default: no limit).")
    private @Nullable String maxSize;

    @Option(
            names = "--sync-interval",
            paramLabel = "DURATION",
            description = "With --follow: how often the copy is made durable (default: ${DEFAULT-VALUE}).")
    private String syncInterval = "1s";

    @Option(
            names = "--report-interval",
            paramLabel = "DURATION",
            description = "With --follow: how often the durable position is printed (default: ${DEFAULT-VALUE}).")
    private String reportInterval = "10s";

    @Option(
            names = "--snapshot-interval",
            paramLabel = "DURATION",
            description = "With --follow: how often the cluster's newest snapshot is copied, if it has a new one"
                    + " (default: ${DEFAULT-VALUE}).")
    private String snapshotInterval = "1h";

    FollowSettings settings(Duration timeout, boolean allowsDisputed) {
        return new FollowSettings(
                duration("--retain", retain),
                maxSize == null ? Long.MAX_VALUE : size("--max-size", maxSize),
                duration("--sync-interval", syncInterval),
                duration("--report-interval", reportInterval),
                duration("--snapshot-interval", snapshotInterval),
                timeout,
                allowsDisputed);
    }

    static Duration duration(String option, String text) {
        String advice = option + " is a duration with a unit, from 1ms to " + LONGEST.toDays()
                + "d, such as 500ms, 12h or 7d; not " + text;
        try {
            Duration value = holder(text).getDuration(KEY);
            if (!text.strip().matches(".*[a-z]") || value.toMillis() < 1 || value.compareTo(LONGEST) > 0) {
                throw new UserError(advice);
            }
            return value;
        } catch (ConfigException e) {
            throw new UserError(advice, e);
        }
    }

    private static long size(String option, String text) {
        String advice = option + " is a positive size with a unit, such as 500MiB or 100GiB; not " + text;
        try {
            long bytes = holder(text).getBytes(KEY);
            if (bytes < 1 || !text.strip().matches(".*[a-zA-Z]")) {
                throw new UserError(advice);
            }
            return bytes;
        } catch (ConfigException | IllegalArgumentException e) {
            throw new UserError(advice, e);
        }
    }

    private static Config holder(String text) {
        return ConfigValueFactory.fromAnyRef(text).atKey(KEY);
    }
}
