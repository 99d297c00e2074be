package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A node's configuration: a HOCON file merged over the {@code reference.conf} of every module on the class path, and validated as a whole.
 * Immutable.
 *
 * <p>In order of precedence, values come from {@link #with}, from system properties such as {@code -Dbalsa.node.id=2} (only {@link #load}
 * reads them, and it logs each one), from the file and its includes, and from the defaults. Environment variables are used only where the
 * file refers to them: {@code id = ${?NODE_ID}}.
 */
public final class BalsaConfig {
    private final ConfigFile input;
    private final Schema schema;
    private final boolean skipsForeign;
    private final Config values;
    private final Map<Class<?>, Record> sections;
    private final List<String> warnings;
    /** Of a copy that Balsa changes for its own use, such as a warm-up. Its warnings are not about the user's file. */
    private final boolean isQuiet;

    /** @param skipped null when a section that is not on the class path is an error */
    BalsaConfig(ConfigFile input, Schema schema, @Nullable Consumer<String> skipped) {
        this(input, schema, skipped, false);
    }

    private BalsaConfig(ConfigFile input, Schema schema, @Nullable Consumer<String> skipped, boolean isQuiet) {
        this.isQuiet = isQuiet;
        this.input = input;
        this.schema = schema;
        this.skipsForeign = skipped != null;
        this.values = skipped == null ? input.over(schema.unresolved()) : input.withoutForeign(schema, skipped);
        Reading reading = new Reading(input, schema, values);
        this.sections = reading.sections();
        this.warnings = reading.warnings();
    }

    private BalsaConfig(BalsaConfig base, Record section) {
        this.input = base.input;
        this.schema = base.schema;
        this.skipsForeign = base.skipsForeign;
        this.values = base.values;
        this.warnings = base.warnings;
        this.isQuiet = base.isQuiet;
        this.sections = new HashMap<>(base.sections);
        sections.put(section.getClass(), section);
    }

    /**
     * A copy with a section that the simulator has built. {@link #with} and {@link #settings} ignore that section.
     *
     * @hidden Internal, not part of the API.
     */
    public BalsaConfig withSection(Record section) {
        return new BalsaConfig(this, section);
    }

    /**
     * Loads a file in UTF-8, or in UTF-16 with a byte order mark. The format is HOCON, unless the name ends with {@code .json} or {@code .properties}.
     *
     * @throws ConfigException with every error of the file and of the system properties
     */
    public static BalsaConfig load(Path file) {
        return new BalsaConfig(ConfigFile.file(file).withSystemProperties(Schema.CLASS_PATH), Schema.CLASS_PATH, null)
                .logWarnings(List.of());
    }

    /**
     * As {@link #load(Path)}, for a tool that reads the file of another program and lacks that program's {@link ConfigSection}s. An unknown section
     * directly under {@code balsa} is skipped, unless it looks like a misspelling of a known one. An unknown key in a known section is still an error.
     * A key of Balsa outside {@code balsa} is not, because it may be that program's.
     *
     * @param skipped receives the path of each section that is skipped, such as {@code balsa.book}
     * @throws ConfigException with every error of the file and of the system properties
     */
    public static BalsaConfig loadSkippingUnknownSections(Path file, Consumer<String> skipped) {
        return new BalsaConfig(
                ConfigFile.file(file).withSystemProperties(Schema.CLASS_PATH), Schema.CLASS_PATH.ofTool(), skipped);
    }

    /**
     * As {@link #loadSkippingUnknownSections}, but judges a key outside {@code balsa} as a node does.
     *
     * @hidden Internal, not part of the API.
     */
    public static BalsaConfig loadForCheck(Path file, Consumer<String> skipped) {
        return new BalsaConfig(
                ConfigFile.file(file).withSystemProperties(Schema.CLASS_PATH), Schema.CLASS_PATH, skipped);
    }

    /**
     * Parses a string. Relative paths are resolved against the working directory.
     *
     * @param originName the name of the text in error messages
     * @throws ConfigException with every error of the text
     */
    public static BalsaConfig parse(String hocon, String originName) {
        return new BalsaConfig(ConfigFile.text(hocon, originName), Schema.CLASS_PATH, null).logWarnings(List.of());
    }

    /**
     * As {@link #parse}, but reads only the engine's sections and those at these paths.
     *
     * @hidden Internal, not part of the API.
     */
    public static BalsaConfig parseSections(String hocon, String originName, List<String> sectionPaths) {
        return new BalsaConfig(ConfigFile.text(hocon, originName), Schema.CLASS_PATH.readingOnly(sectionPaths), null)
                .logWarnings(List.of());
    }

    /**
     * A copy in which these values override all others.
     *
     * @throws ConfigException with every error; the location of an error in the new values is {@code override}
     */
    public BalsaConfig with(String hocon) {
        return new BalsaConfig(input.with(hocon), schema, skipsForeign ? path -> {} : null, isQuiet)
                .logWarnings(warnings);
    }

    private BalsaConfig logWarnings(List<String> known) {
        warnings.stream()
                .filter(warning -> !isQuiet && !known.contains(warning))
                .forEach(ConfigFile::warn);
        return this;
    }

    /**
     * Logs a warning for each of these keys that differs from its default. For what only the process knows, such as whether it is a host.
     *
     * @param when completes "has no effect", and says what to do
     * @hidden Internal, not part of the API.
     */
    public void warnOfNoEffect(String when, Predicate<String> keys) {
        if (isQuiet) {
            return;
        }
        Errors found = new Errors(input.origin());
        SectionReader in = new SectionReader(
                new Source(values.root(), schema.resolved().root(), found, input.directory()), Schema.ROOT);
        for (String key : KnownKeys.of(input.values().root().withOnlyKey(Schema.ROOT), "")) {
            if (schema.known().keys().contains(key) && keys.test(key)) {
                in.warnOfNoEffect(when, key.substring(Schema.ROOT.length() + 1));
            }
        }
        found.warnings().forEach(ConfigFile::warn);
    }

    /**
     * A line for each value that probably has no effect. {@link #loadSkippingUnknownSections} does not log them.
     *
     * @hidden Internal, not part of the API.
     */
    public List<String> warnings() {
        return warnings;
    }

    /**
     * A copy that no longer refers to its file, and whose substitutions keep their present values under {@link #with}.
     *
     * @hidden Internal, not part of the API.
     */
    public BalsaConfig resolved() {
        return new BalsaConfig(input.detached(values), schema, skipsForeign ? path -> {} : null, true);
    }

    /**
     * Every value in force, ordered by key, and where it comes from. Passwords are hidden.
     *
     * @hidden Internal, not part of the API.
     */
    public List<Setting> settings() {
        return schema.keysOf(values).entrySet().stream()
                .map(entry -> setting(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparing(Setting::key))
                .toList();
    }

    private static Setting setting(String key, ConfigValue value) {
        boolean isDefault = Origins.isReference(value.origin());
        return new Setting(
                key,
                Secrets.isSecret(key) && !"".equals(value.unwrapped())
                        ? Secrets.HIDDEN
                        : value.render(ConfigRenderOptions.concise()),
                isDefault ? "default" : Origins.describe(value.origin()),
                isDefault);
    }

    /**
     * Reads keys of a module on which the caller does not depend. Empty if that is not on the class path.
     *
     * @hidden Internal, not part of the API.
     */
    public Optional<SectionReader> reader(String path) {
        if (!schema.resolved().hasPath(path)) {
            return Optional.empty();
        }
        Errors ignored = new Errors(input.origin());
        return Optional.of(new SectionReader(
                new Source(values.root(), schema.resolved().root(), ignored, input.directory(), null), path));
    }

    public ClusterConfig cluster() {
        return section(ClusterConfig.class);
    }

    public RaftConfig raft() {
        return section(RaftConfig.class);
    }

    public LimitsConfig limits() {
        return section(LimitsConfig.class);
    }

    public LoopConfig loop() {
        return section(LoopConfig.class);
    }

    public SnapshotConfig snapshots() {
        return section(SnapshotConfig.class);
    }

    public SessionConfig sessions() {
        return section(SessionConfig.class);
    }

    /**
     * The section that is read into this record type.
     *
     * @throws IllegalArgumentException when no {@link ConfigSection} on the class path has this type
     */
    public <T extends Record> T section(Class<T> type) {
        Record section = sections.get(type);
        if (section == null) {
            throw new IllegalArgumentException("no configuration section of type " + type.getName()
                    + " is on the class path; check META-INF/services/" + ConfigSection.class.getName()
                    + ", which a shaded jar must merge (ServicesResourceTransformer)");
        }
        return type.cast(section);
    }
}
