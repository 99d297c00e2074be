package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Every {@code reference.conf} of a class path. Each is parsed only if it mentions a name that is needed. Thread safe. */
final class Defaults {
    private static final ConfigParseOptions OPTIONS =
            ConfigParseOptions.defaults().setAllowMissing(false).setOriginDescription(Origins.REFERENCE);

    /** By text. Shared, so that a start parses each file once. */
    private static final Map<String, Config> PARSED = new ConcurrentHashMap<>();

    private final List<String> texts;

    /** @param texts highest priority first */
    Defaults(List<String> texts) {
        this.texts = texts;
    }

    /** The file of one of Balsa's modules alone, whatever else is on the class path. */
    static Defaults ofModule(String module) {
        String name = copyOf(module, Origins.REFERENCE);
        URL file = Defaults.class.getClassLoader().getResource(name);
        if (file == null) {
            throw new IllegalStateException(name + " is not on the class path; a shaded jar must keep it");
        }
        return new Defaults(List.of(text(file)));
    }

    /** The resource under which a module has a copy of its file, which no other jar hides. */
    static String copyOf(String module, String name) {
        return "META-INF/balsa-" + module + "/" + name;
    }

    static String text(URL file) {
        try (InputStream in = file.openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(file + " cannot be read", e);
        }
    }

    /** The defaults at and under a path, not resolved yet. */
    Config at(String path) {
        List<String> steps = ConfigUtil.splitPath(path);
        Config all = ConfigFactory.empty();
        for (String text : texts) {
            if (text.contains(steps.getFirst())) {
                Config one = PARSED.computeIfAbsent(text, _ -> ConfigFactory.parseString(text, OPTIONS));
                all = all.withFallback(branch(one, steps));
            }
        }
        return all;
    }

    /** As {@link Config#withOnlyPath}, but keeps the whole of a section on the way that is made by a substitution. */
    private static Config branch(Config all, List<String> steps) {
        ConfigValue value = all.root();
        int depth = 0;
        while (depth < steps.size() && value instanceof ConfigObject section && KnownKeys.hasKeys(section)) {
            value = section.get(steps.get(depth++));
            if (value == null) {
                return ConfigFactory.empty();
            }
        }
        return value.atPath(ConfigUtil.joinPath(steps.subList(0, depth)));
    }

    /**
     * These defaults with what their substitutions need, as in Typesafe Config: system properties, or else other defaults. The rest of the class
     * path stays out, because another library's defaults need not be resolvable.
     *
     * @param paths of the sections that {@code own} has whole
     */
    Config withSubstituted(Config own, List<String> paths) {
        Config all = own;
        Set<String> seen = new HashSet<>();
        Deque<String> needed = new ArrayDeque<>(substitutionsIn(own));
        while (!needed.isEmpty()) {
            String path = needed.pop();
            if (seen.add(path) && paths.stream().noneMatch(section -> KnownKeys.isWithin(path, section))) {
                String property = System.getProperty(path);
                Config more = property == null
                        ? at(path)
                        : ConfigValueFactory.fromAnyRef(property, Origins.REFERENCE)
                                .atPath(path);
                needed.addAll(substitutionsIn(more));
                all = all.withFallback(more);
            }
        }
        return all;
    }

    private static List<String> substitutionsIn(Config values) {
        return KnownKeys.leaves(values.root(), "").values().stream()
                .flatMap(value -> substitutionsIn(value).stream())
                .toList();
    }

    /** The paths that a value refers to. */
    static Set<String> substitutionsIn(ConfigValue value) {
        return isResolved(value)
                ? Set.of()
                : new Syntax(value.render(ConfigRenderOptions.concise())).scan().substitutions();
    }

    static boolean isResolved(ConfigValue value) {
        return value.atKey("value").isResolved();
    }
}
