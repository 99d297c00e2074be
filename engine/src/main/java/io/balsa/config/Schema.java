package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.util.ArrayList;
import java.util.List;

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
        List<ConfigSection<?>> sections = ModuleFiles.sections(loader);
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

    /** A copy that reads only the engine's sections and those at these paths. All keys stay known. */
    Schema readingOnly(List<String> sectionPaths) {
        List<ConfigSection<?>> kept = sections.stream()
                .filter(section -> EngineSection.ALL.contains(section) || sectionPaths.contains(section.path()))
                .toList();
        return new Schema(kept, paths, unresolved, resolved, known);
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

    /** The first on the class path wins. */
    private static Config read(ClassLoader loader, List<String> paths) {
        Config defaults = ConfigFactory.empty();
        for (String text : ModuleFiles.references(loader)) {
            if (paths.stream().anyMatch(path -> text.contains(rootOf(path)))) {
                defaults = defaults.withFallback(ConfigFactory.parseString(text, OPTIONS));
            }
        }
        return defaults;
    }
}
