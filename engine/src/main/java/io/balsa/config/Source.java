package io.balsa.config;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The values that section readers read: the whole configuration, or one element of a list. Records the keys that were read. */
final class Source {
    private final ConfigObject values;
    private final String base;
    private final ConfigObject defaults;
    private final Set<String> known;
    private final Errors errors;
    private final Path directory;
    private final SecurityConfig.@Nullable Origin file;
    private final Set<String> asked = new LinkedHashSet<>();
    /** Paths and passwords, in which // and # can stand. Shared with the members. */
    private final Map<String, ConfigValue> freeTexts;

    private final List<Source> members = new ArrayList<>();

    /** @param directory the base of relative paths */
    Source(ConfigObject values, ConfigObject defaults, Errors errors, Path directory) {
        this(values, defaults, errors, directory, null);
    }

    /** @param file where the values can be read again */
    Source(
            ConfigObject values,
            ConfigObject defaults,
            Errors errors,
            Path directory,
            SecurityConfig.@Nullable Origin file) {
        this.values = values;
        this.base = "";
        this.defaults = defaults;
        this.known = KnownKeys.of(defaults, "");
        this.errors = errors;
        this.directory = directory;
        this.file = file;
        this.freeTexts = new HashMap<>();
    }

    /** @param base path of these values with a final dot, or empty for the root */
    private Source(ConfigObject values, String base, Source parent) {
        this.values = values;
        this.base = base;
        this.defaults = parent.defaults;
        this.known = parent.known;
        this.errors = parent.errors;
        this.directory = parent.directory;
        this.file = parent.file;
        this.freeTexts = parent.freeTexts;
    }

    /** Values of a list's member, whose keys are those that its reader asks for. */
    Source member(ConfigObject member, String path) {
        Source source = new Source(member, path + ".", this);
        members.add(source);
        return source;
    }

    /** The value of a key given by its full path; null when there is none. */
    @Nullable
    ConfigValue find(String path) {
        if (base.isEmpty() && !known.contains(path)) {
            throw new IllegalStateException(path + " is read but has no line in any reference.conf");
        }
        asked.add(path);
        String[] steps = path.substring(base.length()).split("\\.");
        ConfigObject section = values;
        for (int i = 0; i < steps.length - 1; i++) {
            if (!(section.get(steps[i]) instanceof ConfigObject inner)) {
                // Something else stands where the section should, and was rejected for that.
                return base.isEmpty() && values != defaults ? new Source(defaults, "", this).find(path) : null;
            }
            section = inner;
        }
        return section.get(steps[steps.length - 1]);
    }

    /** Notes the keys of list members that no reader asked for. */
    void rejectUnknownInMembers() {
        for (Source member : members) {
            new KnownKeys(member.asked).reject(member.values, member.base, errors);
            member.rejectUnknownInMembers();
        }
    }

    /** The value of this key is any text, so a comment that touches it may be meant as a part of it. */
    void markAsFreeText(String path) {
        if (find(path) instanceof ConfigValue value) {
            freeTexts.put(path, value);
        }
    }

    /** Whether a key has another value than its default. */
    boolean isChanged(String path) {
        return find(path) instanceof ConfigValue value
                && !Origins.isReference(value.origin())
                && !(new Source(defaults, "", this).find(path) instanceof ConfigValue usual
                        && String.valueOf(usual.unwrapped()).equals(String.valueOf(value.unwrapped())));
    }

    Map<String, ConfigValue> freeTexts() {
        return freeTexts;
    }

    ConfigOrigin origin() {
        return values.origin();
    }

    Errors errors() {
        return errors;
    }

    Path directory() {
        return directory;
    }

    SecurityConfig.@Nullable Origin file() {
        return file;
    }

    Set<String> asked() {
        return asked;
    }
}
