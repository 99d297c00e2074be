package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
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

    private final List<String> texts;
    private final Map<String, Config> parsed = new ConcurrentHashMap<>();

    /** @param texts highest priority first */
    Defaults(List<String> texts) {
        this.texts = texts;
    }

    /** The defaults at and under a path, not resolved yet. */
    Config at(String path) {
        List<String> steps = ConfigUtil.splitPath(path);
        Config all = ConfigFactory.empty();
        for (String text : texts) {
            if (text.contains(steps.getFirst())) {
                Config one = parsed.computeIfAbsent(text, _ -> ConfigFactory.parseString(text, OPTIONS));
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
