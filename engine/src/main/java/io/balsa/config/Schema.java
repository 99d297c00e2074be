package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The sections on a class path, with their keys and defaults from every {@code reference.conf} that mentions one of them.
 *
 * @param sections   the engine's, then those of the class path
 * @param paths      the paths that hold all keys: {@code balsa}, and that of each section outside it
 * @param unresolved the defaults before substitution, so that a default can refer to a value that the file sets; with what they refer to
 * @param resolved   the defaults on their own
 * @param known      the keys that have a default
 * @param defaults   those of the whole class path
 * @param isOfTool   whether the file is that of another program, which may have further defaults
 */
record Schema(
        List<ConfigSection<?>> sections,
        List<String> paths,
        Config unresolved,
        Config resolved,
        KnownKeys known,
        Defaults defaults,
        boolean isOfTool) {
    static final String ROOT = "balsa";

    static final Schema CLASS_PATH = of(Schema.class.getClassLoader());

    static Schema of(ClassLoader loader) {
        List<ConfigSection<?>> sections = ModuleFiles.sections(loader);
        List<String> paths = new ArrayList<>(List.of(ROOT));
        for (ConfigSection<?> section : sections) {
            if (!rootOf(section.path()).equals(ROOT) && !paths.contains(section.path())) {
                paths.add(section.path());
            }
        }
        Defaults defaults = new Defaults(ModuleFiles.references(loader));
        Config own = ConfigFactory.empty();
        for (String path : paths) {
            own = own.withFallback(defaults.at(path));
        }
        Config unresolved = defaults.withSubstituted(own, paths);
        Config resolved = resolve(unresolved, paths);
        return new Schema(
                List.copyOf(sections),
                List.copyOf(paths),
                unresolved,
                resolved,
                new KnownKeys(KnownKeys.of(resolved.root(), "")),
                defaults,
                false);
    }

    /** A key whose substitution only a file can supply has the default null here, so that it is known. */
    private static Config resolve(Config unresolved, List<String> paths) {
        Config all = unresolved.resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
        Map<String, ConfigValue> found = KnownKeys.leaves(all.root(), "");
        Set<String> keys = new HashSet<>(found.keySet());
        keys.addAll(KnownKeys.of(unresolved.root(), ""));
        for (String key : keys) {
            ConfigValue value = found.get(key);
            boolean isOpen = value == null
                    ? found.keySet().stream().noneMatch(other -> KnownKeys.isWithin(other, key))
                    : !Defaults.isResolved(value);
            if (isOpen) {
                all = all.withValue(ConfigUtil.joinPath(key.split("\\.")), ConfigValueFactory.fromAnyRef(null));
            }
        }
        return only(paths, all);
    }

    /** A copy that reads only the engine's sections and those at these paths. All keys stay known. */
    Schema readingOnly(List<String> sectionPaths) {
        List<ConfigSection<?>> kept = sections.stream()
                .filter(section -> EngineSection.ALL.contains(section) || sectionPaths.contains(section.path()))
                .toList();
        return new Schema(kept, paths, unresolved, resolved, known, defaults, isOfTool);
    }

    Schema ofTool() {
        return new Schema(sections, paths, unresolved, resolved, known, defaults, true);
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

    /** Whether any library or application has defaults under this name at the top of a file. */
    boolean hasDefaultsFor(String name) {
        return unresolved.root().containsKey(name)
                || !defaults.at(ConfigUtil.joinPath(name)).root().isEmpty();
    }

    static String rootOf(String path) {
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
}
