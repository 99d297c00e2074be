package io.balsa.config;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The file that a configuration came from. Not a record, because its text form must not show the file's values. */
final class FileOrigin implements SecurityConfig.Origin {
    private final ConfigFile input;
    private final Schema schema;

    FileOrigin(ConfigFile input, Schema schema) {
        this.input = input;
        this.schema = schema;
    }

    @Override
    public List<Path> files() {
        return input.files();
    }

    @Override
    public SecurityConfig reread() {
        return new BalsaConfig(input.reread(), schema, skipped -> {}).section(SecurityConfig.class);
    }

    @Override
    public boolean isReread() {
        return input.texts().isReread();
    }

    @Override
    public boolean setsDenied() {
        return sets("balsa.security.denied");
    }

    @Override
    public List<String> warnings() {
        return new BalsaConfig(input, schema, skipped -> {}).warnings();
    }

    private boolean sets(String key) {
        return new BalsaConfig(input, schema, skipped -> {})
                .settings().stream().anyMatch(setting -> setting.key().equals(key) && !setting.isDefault());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FileOrigin origin && input.equals(origin.input);
    }

    @Override
    public int hashCode() {
        return files().hashCode();
    }
}
