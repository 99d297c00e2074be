package io.balsa.config;

import static java.lang.System.Logger.Level.INFO;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What somebody wrote, before the defaults are put under it.
 *
 * @param values    not resolved yet
 * @param origin    name of the file
 * @param directory that relative paths start from
 */
record Written(Config values, String origin, Path directory) {
    private static final System.Logger LOG = System.getLogger(Written.class.getName());
    /** Every key lies in a section; a name of two parts such as {@code balsa.root} is free for launchers. */
    private static final Pattern OVERRIDE = Pattern.compile("balsa\\.[^.]+\\..+");

    /** What the library thinks was meant, at length; it is seldom right. */
    private static final Pattern GUESS = Pattern.compile(" \\(if you (intended|want) .*", Pattern.DOTALL);

    private static final ConfigParseOptions OPTIONS =
            ConfigParseOptions.defaults().setAllowMissing(false);

    static Written file(Path file) {
        String name = file.toString();
        if (!Files.exists(file)) {
            throw failure(name, "no such file; name the configuration file of this node");
        }
        if (Files.isDirectory(file)) {
            throw failure(name, "is a directory; name the configuration file in it");
        }
        if (!Files.isReadable(file)) {
            throw failure(name, "cannot be read; give this user permission to read it");
        }
        Path parent = file.toAbsolutePath().normalize().getParent();
        return new Written(parse(file, OPTIONS), name, parent == null ? Path.of("") : parent);
    }

    /** A file or one that it includes. */
    static Config parse(Path file, ConfigParseOptions options) {
        ConfigParseOptions own = options.setIncluder(new Includes(file, null));
        try {
            return parse(
                    SavedText.read(file), file.toString(), own.getSyntax() == null ? own.setSyntax(syntax(file)) : own);
        } catch (IOException e) {
            throw failure(file.toString(), "cannot be read; give this user permission to read it (" + e + ")");
        }
    }

    static Written text(String hocon, String origin) {
        return new Written(parse(hocon, origin, OPTIONS), origin, Path.of("").toAbsolutePath());
    }

    Written with(String hocon) {
        return new Written(parse(hocon, "override", OPTIONS).withFallback(values), origin, directory);
    }

    /** System properties go over the file, and each one that does is logged. */
    Written withSystemProperties(Reference reference) {
        Properties overrides = new Properties();
        for (String name : System.getProperties().stringPropertyNames()) {
            if (OVERRIDE.matcher(name).matches() || reference.isOutsideBalsa(name)) {
                overrides.setProperty(name, System.getProperty(name));
                LOG.log(INFO, "{0} = {1} by system property, over {2}", name, System.getProperty(name), origin);
            }
        }
        Config config = ConfigFactory.parseProperties(overrides, OPTIONS.setOriginDescription(Origins.SYSTEM_PROPERTY));
        return new Written(config.withFallback(values), origin, directory);
    }

    /** All values in force: what was written over the defaults, with every substitution made. */
    Config over(Config defaults) {
        return checked(origin, () -> values.withFallback(defaults).resolve());
    }

    /**
     * As {@link #over}, without what belongs to other programs. A substitution that only they need may stay unresolved, such as a password from
     * the environment of the embedder's process.
     *
     * @param skipped receives the path of each section under {@code balsa} that is left out
     */
    Config withoutForeign(Reference reference, Consumer<String> skipped) {
        KnownKeys known = new KnownKeys(KnownKeys.of(reference.resolved().root(), ""));
        return checked(origin, () -> {
            Config all = values.withFallback(reference.unresolved())
                    .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
            try {
                return withoutForeign(all.root(), reference, known, skipped)
                        .toConfig()
                        .resolve();
            } catch (com.typesafe.config.ConfigException.NotResolved e) {
                // A whole section is made of something missing, so its keys cannot be listed. This names what is
                // missing.
                return all.resolve();
            }
        });
    }

    private static ConfigObject withoutForeign(
            ConfigObject all, Reference reference, KnownKeys known, Consumer<String> skipped) {
        ConfigObject kept = all;
        for (Map.Entry<String, ConfigValue> entry : all.entrySet()) {
            String name = entry.getKey();
            boolean isOurs = reference.hasRoot(name)
                    || name.startsWith(Reference.ROOT + ".")
                    || known.isMistyped(name, entry.getValue(), Reference.ROOT);
            kept = isOurs ? kept : kept.withoutKey(name);
        }
        if (all.get(Reference.ROOT) instanceof ConfigObject balsa) {
            ConfigObject own = balsa;
            for (Map.Entry<String, ConfigValue> entry : new TreeMap<>(balsa).entrySet()) {
                String name = entry.getKey();
                String path = Reference.ROOT + "." + name;
                if (name.indexOf('.') < 0 && known.isForeign(path, entry.getValue())) {
                    own = own.withoutKey(name);
                    skipped.accept(path);
                }
            }
            kept = kept.withValue(Reference.ROOT, own);
        }
        return kept;
    }

    private static Config parse(String hocon, String origin, ConfigParseOptions options) {
        String text = SavedText.withLineFeeds(hocon);
        try {
            return ConfigFactory.parseString(text, options.setOriginDescription(origin));
        } catch (com.typesafe.config.ConfigException.Parse e) {
            int line = e.origin() == null ? 0 : e.origin().lineNumber();
            Slip slip = new Syntax(text).firstSlip();
            if (slip != null && slip.noticedLine() <= line) {
                throw failure(origin + ":" + slip.line(), slip.message());
            }
            throw failure(place(e.origin(), origin), complaint(e));
        } catch (com.typesafe.config.ConfigException e) {
            throw failure(place(e.origin(), origin), complaint(e));
        }
    }

    private static ConfigSyntax syntax(Path file) {
        String name = file.toString();
        if (name.endsWith(".json")) {
            return ConfigSyntax.JSON;
        }
        return name.endsWith(".properties") ? ConfigSyntax.PROPERTIES : ConfigSyntax.CONF;
    }

    private static Config checked(String origin, Supplier<Config> step) {
        try {
            return step.get();
        } catch (com.typesafe.config.ConfigException e) {
            throw failure(place(e.origin(), origin), complaint(e));
        }
    }

    private static String place(@Nullable ConfigOrigin at, String otherwise) {
        return at == null ? otherwise : Origins.describe(at);
    }

    /** The library's words without the place, which they begin with. */
    private static String complaint(com.typesafe.config.ConfigException e) {
        String message = String.valueOf(e.getMessage());
        String prefix = e.origin() == null ? "" : e.origin().description() + ": ";
        String words = GUESS.matcher(message.startsWith(prefix) ? message.substring(prefix.length()) : message)
                .replaceFirst("")
                // What it says of anything behind a value at the root, where no parenthesis can stand.
                .replace("expecting a close parentheses ')' here, not:", "did not expect");
        return switch (e) {
            case com.typesafe.config.ConfigException.UnresolvedSubstitution _ ->
                words + "; set it, or write ${?…} when it may be missing";
            case com.typesafe.config.ConfigException.IO _ -> words;
            case com.typesafe.config.ConfigException.Parse _
            when words.endsWith("got ':'") ->
                words + "; write a text with a colon, such as an address, in double quotes";
            default -> words + "; check braces, quotes and commas up to this line";
        };
    }

    private static ConfigException failure(String place, String message) {
        return new ConfigException(List.of(place + ": " + message));
    }
}
