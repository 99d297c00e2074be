package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.ServiceLoader;

/**
 * The sections on a class path, with their keys and defaults from every {@code reference.conf} that mentions one of them.
 *
 * @param sections   the engine's, then those of the class path
 * @param paths      the paths that hold all keys: {@code balsa}, and that of each section outside it
 * @param unresolved the defaults before substitution, so that a default can refer to a value that the file sets
 * @param resolved   the defaults on their own
 * @param known      the keys that have a default
 */
record Schema(
        List<ConfigSection<?>> sections, List<String> paths, Config unresolved, Config resolved, KnownKeys known) {
    static final String ROOT = "balsa";

    private static final ConfigParseOptions OPTIONS =
            ConfigParseOptions.defaults().setAllowMissing(false).setOriginDescription(Origins.REFERENCE);

    static final Schema CLASS_PATH = of(Schema.class.getClassLoader());

    static Schema of(ClassLoader loader) {
        List<ConfigSection<?>> sections = new ArrayList<>(EngineSection.ALL);
        for (ConfigSection<?> section : ServiceLoader.load(ConfigSection.class, loader)) {
            sections.add(section);
        }
        List<String> paths = new ArrayList<>(List.of(ROOT));
        for (ConfigSection<?> section : sections) {
            if (!rootOf(section.path()).equals(ROOT) && !paths.contains(section.path())) {
                paths.add(section.path());
            }
        }
        Config defaults = only(paths, read(loader, paths));
        Config resolved = defaults.resolve();
        return new Schema(
                List.copyOf(sections),
                List.copyOf(paths),
                defaults,
                resolved,
                new KnownKeys(KnownKeys.of(resolved.root(), "")));
    }

    /** The values that belong to a section. */
    Config keysOf(Config values) {
        return only(paths, values);
    }

    /** Whether a section lies at or under this name at the top of a file. */
    boolean hasRoot(String name) {
        return paths.stream().anyMatch(path -> rootOf(path).equals(name));
    }

    /** Whether this key has a default in a section outside {@code balsa}. Other programs' system properties may begin alike. */
    boolean isOutsideBalsa(String key) {
        return paths.stream().anyMatch(path -> !path.equals(ROOT) && key.startsWith(path + "."))
                && known.keys().contains(key);
    }

    private static String rootOf(String path) {
        int dot = path.indexOf('.');
        return dot < 0 ? path : path.substring(0, dot);
    }

    private static Config only(List<String> paths, Config values) {
        Config kept = ConfigFactory.empty();
        for (String path : paths) {
            kept = values.withOnlyPath(path).withFallback(kept);
        }
        return kept;
    }

    /**
     * The first on the class path wins. Not {@code ConfigFactory.parseResources}: that also asks for the type and date of each file,
     * which costs a new JVM about 12 ms of CPU time.
     */
    private static Config read(ClassLoader loader, List<String> paths) {
        Config defaults = ConfigFactory.empty();
        try {
            for (URL file : Collections.list(loader.getResources(Origins.REFERENCE))) {
                String text = text(file);
                if (paths.stream().anyMatch(path -> text.contains(rootOf(path)))) {
                    defaults = defaults.withFallback(ConfigFactory.parseString(text, OPTIONS));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(Origins.REFERENCE + " cannot be read from the class path", e);
        }
        return defaults;
    }

    private static String text(URL file) throws IOException {
        try (InputStream in = file.openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
