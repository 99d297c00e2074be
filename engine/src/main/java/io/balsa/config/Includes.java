package io.balsa.config;

import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigParseable;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Has the files that a file includes read as that file was. Which names an {@code include} tries, and what is no file, stays the
 * library's affair.
 *
 * @param file    that includes
 * @param library its own includer, which it hands over before it parses
 */
record Includes(Path file, @Nullable ConfigIncluder library) implements ConfigIncluder, ConfigIncluderFile {
    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
        return new Includes(file, fallback);
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String what) {
        return theirs().include(new Beside(file, context), what);
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File what) {
        // As the library does it: from the working directory, with any extension if it has none.
        return theirs().include(new Beside(Path.of(""), context), what.getPath());
    }

    private ConfigIncluder theirs() {
        return Objects.requireNonNull(library, "the library hands over its includer before it parses");
    }

    /** Finds files beside the one that includes. */
    private record Beside(Path file, ConfigIncludeContext context) implements ConfigIncludeContext {
        @Override
        public @Nullable ConfigParseable relativeTo(String name) {
            Path sibling = file.resolveSibling(HomePaths.isUnderHome(name) ? HomePaths.expand(name) : Path.of(name));
            if (Files.exists(sibling)) {
                return new Included(sibling, parseOptions());
            }
            ConfigParseable resource = context.relativeTo(name);
            return resource == null ? null : new Resource(resource);
        }

        /** Without this includer: what a resource or an address includes lies beside that. */
        @Override
        public ConfigParseOptions parseOptions() {
            return context.parseOptions().setIncluder(null);
        }

        @Override
        public ConfigIncludeContext setParseOptions(ConfigParseOptions options) {
            return new Beside(file, context.setParseOptions(options));
        }
    }

    private record Included(Path file, ConfigParseOptions options) implements ConfigParseable {
        @Override
        public ConfigObject parse(ConfigParseOptions with) {
            return Written.parse(file, with).root();
        }

        @Override
        public ConfigOrigin origin() {
            return ConfigOriginFactory.newFile(file.toString());
        }
    }

    private record Resource(ConfigParseable resource) implements ConfigParseable {
        @Override
        public ConfigObject parse(ConfigParseOptions with) {
            return resource.parse(with);
        }

        @Override
        public ConfigOrigin origin() {
            return resource.origin();
        }

        @Override
        public ConfigParseOptions options() {
            return resource.options().setIncluder(null);
        }
    }
}
