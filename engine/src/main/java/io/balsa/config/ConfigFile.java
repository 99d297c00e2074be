package io.balsa.config;

import static java.lang.System.Logger.Level.INFO;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigParseable;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed configuration file with its includes and overrides, before the defaults are merged in.
 *
 * @param values    not resolved yet
 * @param origin    name of the file
 * @param directory the base of relative paths
 * @param overrides the values that do not come from the file
 * @param texts     what the values were parsed from
 */
record ConfigFile(Config values, String origin, Path directory, Config overrides, Texts texts) {
    /** Logging configurations know it by this name. */
    private static final System.Logger LOG = System.getLogger("io.balsa.config");
    /** Every key lies in a section; a name of two parts such as {@code balsa.root} is free for launchers. */
    private static final Pattern OVERRIDE = Pattern.compile("balsa\\.[^.]+\\..+");

    /** The library's long guess at the cause of a parse error, which is seldom right. */
    private static final Pattern GUESS = Pattern.compile(" \\(if you (intended|want) .*", Pattern.DOTALL);

    private static final ConfigParseOptions OPTIONS =
            ConfigParseOptions.defaults().setAllowMissing(false);

    /**
     * What the parsed values do not show of their texts. Changes only during parsing.
     *
     * @param files         the file, and then those that its includes looked for; empty for a text
     * @param substitutions the paths that the texts refer to, also where a later value overrides that
     * @param cuts          by file and line
     * @param isReread      whether a running process has read the file again
     */
    record Texts(List<Path> files, Set<String> substitutions, Map<String, Syntax.Cut> cuts, boolean isReread) {
        Texts(List<Path> files, boolean isReread) {
            this(new ArrayList<>(files), new HashSet<>(), new HashMap<>(), isReread);
        }

        private Texts copyWith(List<Path> others) {
            return new Texts(others, new HashSet<>(substitutions), new HashMap<>(cuts), isReread);
        }

        private void add(String origin, Syntax.Findings findings) {
            substitutions.addAll(findings.substitutions());
            findings.cuts().forEach(cut -> cuts.put(origin + ":" + cut.line(), cut));
        }
    }

    static ConfigFile file(Path file) {
        return file(file, new Texts(List.of(file), false));
    }

    private static ConfigFile file(Path file, Texts texts) {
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
        Config values = parse(file, OPTIONS, texts);
        return new ConfigFile(values, name, parent == null ? Path.of("") : parent, ConfigFactory.empty(), texts);
    }

    List<Path> files() {
        return List.copyOf(texts.files());
    }

    /** With values in place of this file's, and no file to read again. */
    ConfigFile detached(Config resolved) {
        return new ConfigFile(resolved, origin, directory, overrides, texts.copyWith(List.of()));
    }

    /** The file as it is now, under the same overrides. */
    ConfigFile reread() {
        Path file = files().getFirst();
        Texts now = new Texts(List.of(file), true);
        KnownKeys.leaves(overrides.root(), "")
                .values()
                .forEach(value -> now.substitutions().addAll(Defaults.substitutionsIn(value)));
        return file(file, now).with(overrides, now);
    }

    /** Parses the main file or an included one. */
    private static Config parse(Path file, ConfigParseOptions options, Texts texts) {
        ConfigParseOptions own = options.setIncluder(new Includes(file, null, texts));
        String text;
        try {
            text = SavedText.decode(Files.readAllBytes(file));
        } catch (IllegalArgumentException e) {
            throw failure(file.toString(), String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw failure(file.toString(), "cannot be read; give this user permission to read it (" + e + ")");
        }
        return parse(text, file.toString(), own.getSyntax() == null ? own.setSyntax(syntax(file)) : own, texts);
    }

    static ConfigFile text(String hocon, String origin) {
        Texts texts = new Texts(List.of(), false);
        return new ConfigFile(
                parse(hocon, origin, OPTIONS, texts),
                origin,
                Path.of("").toAbsolutePath(),
                ConfigFactory.empty(),
                texts);
    }

    ConfigFile with(String hocon) {
        Texts all = texts.copyWith(files());
        return with(parse(hocon, "override", OPTIONS, all), all);
    }

    private ConfigFile with(Config more, Texts all) {
        return new ConfigFile(more.withFallback(values), origin, directory, more.withFallback(overrides), all);
    }

    /** Applies system properties as overrides, and logs each one. */
    ConfigFile withSystemProperties(Schema schema) {
        Properties properties = new Properties();
        for (String name : System.getProperties().stringPropertyNames()) {
            if (OVERRIDE.matcher(name).matches() || schema.isOutsideBalsa(name)) {
                properties.setProperty(name, System.getProperty(name));
                String shown = Secrets.isSecret(name) ? Secrets.HIDDEN : System.getProperty(name);
                LOG.log(INFO, "{0} = {1} by system property, over {2}", name, shown, origin);
            }
        }
        return with(
                ConfigFactory.parseProperties(properties, OPTIONS.setOriginDescription(Origins.SYSTEM_PROPERTY)),
                texts);
    }

    static void warn(String warning) {
        LOG.log(System.Logger.Level.WARNING, warning);
    }

    /** The effective values: this file over the defaults, with all substitutions resolved. */
    Config over(Config defaults) {
        return checked(origin, () -> values.withFallback(defaults).resolve());
    }

    /**
     * As {@link #over}, without what belongs to other programs. A substitution that only they need may stay unresolved, such as a password from
     * the environment of the embedder's process.
     *
     * @param skipped receives the path of each section under {@code balsa} that is left out
     */
    Config withoutForeign(Schema schema, Consumer<String> skipped) {

        return checked(origin, () -> {
            Config all = values.withFallback(schema.unresolved())
                    .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
            try {
                return withoutForeign(all.root(), schema, skipped).toConfig().resolve();
            } catch (com.typesafe.config.ConfigException.NotResolved e) {
                // A whole section is made of something missing, so its keys cannot be listed. This names what is
                // missing.
                return all.resolve();
            }
        });
    }

    private static ConfigObject withoutForeign(ConfigObject all, Schema schema, Consumer<String> skipped) {
        KnownKeys known = schema.known();
        ConfigObject kept = all;
        for (Map.Entry<String, ConfigValue> entry : all.entrySet()) {
            String name = entry.getKey();
            boolean isOurs = schema.hasRoot(name)
                    || name.startsWith(Schema.ROOT + ".")
                    || known.isMistyped(name, entry.getValue(), Schema.ROOT);
            kept = isOurs ? kept : kept.withoutKey(name);
        }
        if (all.get(Schema.ROOT) instanceof ConfigObject balsa) {
            ConfigObject own = balsa;
            for (Map.Entry<String, ConfigValue> entry : new TreeMap<>(balsa).entrySet()) {
                String name = entry.getKey();
                String path = Schema.ROOT + "." + name;
                if (name.indexOf('.') < 0 && known.isForeign(path, entry.getValue())) {
                    own = own.withoutKey(name);
                    skipped.accept(path);
                }
            }
            kept = kept.withValue(Schema.ROOT, own);
        }
        return kept;
    }

    private static Config parse(String hocon, String origin, ConfigParseOptions options, Texts texts) {
        // The library ends a comment only at a line feed.
        String text = hocon.replaceAll("\r(?!\n)", "\n");
        try {
            Config values = ConfigFactory.parseString(text, options.setOriginDescription(origin));
            if (options.getSyntax() != ConfigSyntax.PROPERTIES) {
                texts.add(origin, new Syntax(text).scan());
            }
            return values;
        } catch (com.typesafe.config.ConfigException.Parse e) {
            int line = e.origin() == null ? 0 : e.origin().lineNumber();
            int secret = Secrets.lineQuotedBy(text, line, String.valueOf(e.getMessage()));
            if (secret > 0) {
                // The usual messages quote the text.
                throw failure(
                        origin + ":" + secret,
                        "cannot be parsed; write the password in double quotes, with \\\\ for a backslash and \\\" for"
                                + " a quote");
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

    /** The library's message without its leading location, plus advice. */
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
                words + "; write a string with a colon, such as an address, in double quotes";
            default -> words + "; check braces, quotes and commas up to this line";
        };
    }

    private static ConfigException failure(String place, String message) {
        return new ConfigException(List.of(place + ": " + message));
    }

    /**
     * Parses included files like the main one. The library still decides which names an {@code include} tries, and handles
     * resources and URLs.
     *
     * @param file    the including file
     * @param library the library's default includer, which it sets before it parses
     * @param texts   receives each file that is looked for
     */
    private record Includes(Path file, @Nullable ConfigIncluder library, Texts texts)
            implements ConfigIncluder, ConfigIncluderFile {
        @Override
        public ConfigIncluder withFallback(ConfigIncluder fallback) {
            return new Includes(file, fallback, texts);
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String what) {
            return theirs().include(new Beside(file, context, texts), what);
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File what) {
            // As the library does it: from the working directory, with any extension if it has none.
            return theirs().include(new Beside(Path.of(""), context, texts), what.getPath());
        }

        private ConfigIncluder theirs() {
            return Objects.requireNonNull(library, "the library hands over its includer before it parses");
        }

        /** Resolves names relative to the including file. */
        private record Beside(Path file, ConfigIncludeContext context, Texts texts) implements ConfigIncludeContext {
            @Override
            public @Nullable ConfigParseable relativeTo(String name) {
                Path sibling =
                        file.resolveSibling(HomePaths.isUnderHome(name) ? HomePaths.expand(name) : Path.of(name));
                texts.files().add(sibling);
                if (Files.exists(sibling)) {
                    return new Included(sibling, parseOptions(), texts);
                }
                ConfigParseable resource = context.relativeTo(name);
                return resource == null ? null : new Resource(resource, texts);
            }

            /** Without this includer: includes of a resource or URL are relative to that. */
            @Override
            public ConfigParseOptions parseOptions() {
                return context.parseOptions().setIncluder(null);
            }

            @Override
            public ConfigIncludeContext setParseOptions(ConfigParseOptions options) {
                return new Beside(file, context.setParseOptions(options), texts);
            }
        }

        private record Included(Path file, ConfigParseOptions options, Texts texts) implements ConfigParseable {
            @Override
            public ConfigObject parse(ConfigParseOptions with) {
                return ConfigFile.parse(file, with, texts).root();
            }

            @Override
            public ConfigOrigin origin() {
                return ConfigOriginFactory.newFile(file.toString());
            }
        }

        private record Resource(ConfigParseable resource, Texts texts) implements ConfigParseable {
            @Override
            public ConfigObject parse(ConfigParseOptions with) {
                ConfigObject values = resource.parse(with);
                texts.substitutions().addAll(Defaults.substitutionsIn(values));
                return values;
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
}
