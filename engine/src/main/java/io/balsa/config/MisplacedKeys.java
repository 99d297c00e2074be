package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds keys of Balsa that were written outside the section {@code balsa}. An application may keep its own keys there, so a key is an error
 * only if applications rarely use its name, and its section holds nothing else. With one of these two signs it is a warning. So it is
 * for a tool, which cannot see whether the application has defaults for that section.
 */
final class MisplacedKeys {
    private static final String PREFIX = Schema.ROOT + ".";
    private static final String TLS_MODE = "balsa.security.mode";
    private static final Pattern TLS_ON = Pattern.compile("(?i)require|prefer");

    /** Keys whose names many applications have for their own settings. */
    private static final Pattern COMMON = Pattern.compile("balsa\\.((server|admin|node|cluster)\\..*|host\\.zone"
            + "|sessions\\.timeout|security\\.(mode|certificate|key.*|password.*))");

    private final ConfigFile input;
    private final Schema schema;
    private final Map<String, ConfigValue> written;

    MisplacedKeys(ConfigFile input, Schema schema) {
        this.input = input;
        this.schema = schema;
        written = KnownKeys.leaves(input.values().root().withoutKey(Schema.ROOT), "");
    }

    /** After the sections were read, so that a required key that is missing is known. */
    void report(Errors errors) {
        written.forEach((path, value) -> {
            String meant = meant(path);
            if (meant != null && !isApplications(path)) {
                report(path, value, meant, errors);
            }
        });
    }

    private void report(String path, ConfigValue value, String meant, Errors errors) {
        boolean isComplete = meant.equals(PREFIX + path);
        boolean isRare = !COMMON.matcher(meant).matches()
                && (isComplete || path.contains("-") || meant.startsWith("balsa.security."));
        boolean isAlone = isComplete && hasOnlyKnownKeys(Schema.rootOf(path));
        String message = "is outside the section balsa, so Balsa does not read it; write " + meant
                + ", or move it into balsa { … }. If it is your application's, give it a default in your"
                + " reference.conf";
        boolean isLikely = (isRare && isAlone) || (meant.equals(TLS_MODE) && turnsTlsOn(path));
        if ((isLikely && !schema.isOfTool()) || (isComplete && errors.isRejected(meant))) {
            errors.add(value.origin(), path, message);
        } else if (isLikely || isRare || isAlone) {
            errors.warn(value.origin(), path, message);
        }
    }

    /** The key of Balsa that ends with this path; null if there is none. */
    private @Nullable String meant(String path) {
        if (schema.known().keys().contains(PREFIX + path)) {
            return PREFIX + path;
        }
        String end = "." + path;
        return schema.known().keys().stream()
                .filter(key -> key.startsWith(PREFIX) && key.endsWith(end))
                .sorted()
                .findFirst()
                .orElse(null);
    }

    private boolean isApplications(String path) {
        return schema.hasRoot(Schema.rootOf(path))
                || input.texts().substitutions().stream().anyMatch(used -> KnownKeys.isWithin(path, used))
                || schema.hasDefaultsFor(Schema.rootOf(path))
                || refersTo(path, input.values())
                || refersTo(path, schema.unresolved());
    }

    /** For values whose text was not scanned: defaults, and includes of a URL or the class path. {@code +=} refers to its own key. */
    private static boolean refersTo(String path, Config values) {
        return KnownKeys.leaves(values.root(), "").entrySet().stream()
                .filter(leaf -> !leaf.getKey().equals(path))
                .flatMap(leaf -> Defaults.substitutionsIn(leaf.getValue()).stream())
                .anyMatch(used -> KnownKeys.isWithin(path, used));
    }

    private boolean hasOnlyKnownKeys(String section) {
        return written.keySet().stream()
                .filter(path -> KnownKeys.isWithin(path, section))
                .allMatch(path -> schema.known().isKeyOrSlip(PREFIX + path));
    }

    /** Ignoring this would leave the ports open, so the rest of its section does not matter. */
    private boolean turnsTlsOn(String path) {
        ConfigValue value;
        try {
            Config resolved =
                    input.values().resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
            value = KnownKeys.leaves(resolved.root(), "").get(path);
        } catch (ConfigException unresolvable) {
            value = written.get(path);
        }
        return value != null
                && Defaults.isResolved(value)
                && TLS_ON.matcher(String.valueOf(value.unwrapped())).matches();
    }
}
