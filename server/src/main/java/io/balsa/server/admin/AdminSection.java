package io.balsa.server.admin;

import io.balsa.config.ConfigSection;
import io.balsa.config.SectionReader;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Reads {@link AdminConfig}. */
public final class AdminSection implements ConfigSection<AdminConfig> {
    private static final Pattern BETWEEN = Pattern.compile("[,\\s]+");

    /** For the service loader. */
    public AdminSection() {}

    @Override
    public String path() {
        return "balsa.admin";
    }

    @Override
    public Class<AdminConfig> type() {
        return AdminConfig.class;
    }

    @Override
    public AdminConfig read(SectionReader in) {
        return new AdminConfig(
                in.flag("enabled"),
                in.host("address"),
                in.integer("port", 0, 65535),
                BETWEEN.splitAsStream(in.text("names").toLowerCase(Locale.ROOT))
                        .filter(name -> !name.isEmpty())
                        .toList(),
                in.integer("max-connections", 1, 10_000),
                in.durationNs("request-timeout", TimeUnit.MILLISECONDS.toNanos(10), TimeUnit.HOURS.toNanos(1)));
    }
}
