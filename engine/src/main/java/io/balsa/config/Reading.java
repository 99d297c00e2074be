package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One pass over what was written: every section on the class path read, every error collected. */
final class Reading {
    private static final String ROOT = Schema.ROOT;
    /** Between what a caller hands over and what the queue or the log holds: headers and padding. */
    private static final int OVERHEAD = 128;

    private final KnownKeys known;
    private final Errors errors;
    private final Source source;
    private final Map<Class<?>, Record> sections = new HashMap<>();

    /** @throws ConfigException when there was any error */
    Reading(ConfigFile input, Schema schema, Config values) {
        known = schema.known();
        errors = new Errors(input.origin());
        FileOrigin file = input.files().isEmpty() ? null : new FileOrigin(input, schema);
        source = new Source(values.root(), schema.resolved().root(), errors, input.directory(), file);

        known.reject(schema.keysOf(values).root(), "", errors);
        rejectMistypedRoot(values, schema);
        schema.sections().forEach(this::read);
        source.rejectUnknownInMembers();
        checkAcrossSections();
        new MisplacedKeys(input, schema).report(errors);
        Map<String, ConfigValue> written = KnownKeys.leaves(input.values().root(), "");
        source.freeTexts().forEach((key, value) -> rejectIfCut(key, value, written.getOrDefault(key, value), input));
        written.forEach((key, value) -> {
            if (known.keys().contains(key)) {
                rejectSystemProperties(key, value, written, values, new HashSet<>(Set.of(key)));
            }
        });
        errors.throwIfAny();
    }

    Map<Class<?>, Record> sections() {
        return Map.copyOf(sections);
    }

    /** A line for each value that probably has no effect. */
    List<String> warnings() {
        return errors.warnings();
    }

    /** Keys that a section asked for. */
    Set<String> asked() {
        return source.asked();
    }

    /** The embedder may keep keys of its own in the same file, but hardly under a name this close to ours. */
    private void rejectMistypedRoot(Config values, Schema schema) {
        values.root().forEach((name, value) -> {
            if (name.startsWith(ROOT + ".")) {
                errors.add(value.origin(), name, KnownKeys.DOTS_IN_QUOTES);
            } else if (!schema.unresolved().root().containsKey(name)
                    && !schema.hasRoot(name)
                    && known.isMistyped(name, value, ROOT)) {
                errors.add(value.origin(), name, "is not a known key; did you mean \"" + ROOT + "\"?");
            }
        });
    }

    /** @param written the value before substitution, which may stand on another line */
    private void rejectIfCut(String key, ConfigValue value, ConfigValue written, ConfigFile input) {
        for (ConfigOrigin origin : List.of(written.origin(), value.origin())) {
            Syntax.Cut cut = input.texts().cuts().get(Origins.describe(origin));
            if (cut != null && String.valueOf(value.unwrapped()).endsWith(cut.word())) {
                errors.add(origin, key, cut.message());
                return;
            }
        }
    }

    /**
     * Typesafe Config would substitute them, but that would move the data directories of existing files.
     *
     * @param value of the key, or of a variable that it refers to
     * @param seen the paths that were already followed
     */
    private void rejectSystemProperties(
            String key, ConfigValue value, Map<String, ConfigValue> written, Config values, Set<String> seen) {
        for (String path : Defaults.substitutionsIn(value)) {
            if (System.getProperty(path) != null && System.getenv(path) == null && !values.hasPathOrNull(path)) {
                errors.add(
                        value.origin(),
                        key,
                        "${?" + path + "} is empty, because a file cannot refer to system properties; remove it to keep"
                                + " the value that the key has had, or use an environment variable, or set -D" + key);
            } else if (seen.add(path) && written.get(path) instanceof ConfigValue variable) {
                rejectSystemProperties(key, variable, written, values, seen);
            }
        }
    }

    private void read(ConfigSection<?> section) {
        try {
            sections.put(section.type(), section.read(new SectionReader(source, section.path())));
        } catch (Rules.BrokenRules e) {
            reject(section.path(), e);
        } catch (IllegalArgumentException e) {
            errors.add(null, section.path(), String.valueOf(e.getMessage()));
        }
    }

    /** A rule says nothing once one of its values was rejected for itself. */
    private void reject(String path, Rules.BrokenRules rules) {
        for (Rules.Broken broken : rules.broken()) {
            List<String> keys = new ArrayList<>(List.of(broken.key()));
            broken.others().forEach(other -> keys.add(path + "." + other));
            if (keys.stream().noneMatch(errors::isRejected)) {
                errors.add(whereWritten(keys), broken.key(), broken.message());
            }
        }
    }

    /** The first of these keys that does not have its default. */
    private @Nullable ConfigOrigin whereWritten(List<String> keys) {
        for (String key : keys) {
            ConfigValue value = source.find(key);
            if (value != null && !Origins.isReference(value.origin())) {
                return value.origin();
            }
        }
        return null;
    }

    private void checkAcrossSections() {
        if (!(sections.get(RaftConfig.class) instanceof RaftConfig raft)
                || !(sections.get(LimitsConfig.class) instanceof LimitsConfig limits)) {
            return;
        }
        long command = (long) limits.maxCommandLength() + OVERHEAD;
        long longest = 2 * (command + raft.maxAppendBytes());
        try {
            new Rules(ROOT)
                    .require(
                            raft.maxUncommittedBytes() >= command,
                            "must hold the longest command, or that command would always be rejected; use at least "
                                    + Quantities.formatBytes(command) + " or lower limits.max-command-length",
                            "raft.max-uncommitted-bytes",
                            "limits.max-command-length")
                    .require(
                            raft.tailBytes() >= longest,
                            "must hold the longest command and the longest append twice; use at least "
                                    + Quantities.formatBytes(Quantities.powerOfTwoFrom(longest))
                                    + " or lower limits.max-command-length or raft.max-append-bytes",
                            "raft.tail-bytes",
                            "limits.max-command-length",
                            "raft.max-append-bytes")
                    .enforce();
        } catch (Rules.BrokenRules e) {
            reject(ROOT, e);
        }
    }
}
