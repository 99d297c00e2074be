package io.balsa.config;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of one section, or of one element of a list in it. For a missing, malformed or out-of-range value it records an error
 * with its location in the file, and returns a placeholder so that reading can continue. Keys are relative to the section and may contain
 * dots. Not thread safe, and valid only during {@link ConfigSection#read}.
 */
public final class SectionReader {
    /** With a protocol, a port, or both; an IPv6 number has more colons than one, or brackets. */
    private static final Pattern HOST_AND_PORT =
            Pattern.compile("(?=.*://|[^:]*:[^:]*$|\\[.*]:)(?:.*://)?(\\[.*]|[^:/]*)(?::.*|/.*)?");

    private final Source source;
    private final String path;

    SectionReader(Source source, String path) {
        this.source = source;
        this.path = path;
    }

    /**
     * Reads the defaults in the {@code reference.conf} of one of Balsa's modules, for a configuration that a program builds without a file.
     *
     * @param module such as {@code engine}
     * @hidden Internal, not part of the API.
     */
    public static SectionReader ofDefaults(String module, String path) {
        ConfigObject values = Defaults.ofModule(module).at(path).resolve().root();
        return new SectionReader(new Source(values, values, new Errors(Origins.REFERENCE), Path.of("")), path);
    }

    /** A whole number from min to max. */
    public int integer(String key, int min, int max) {
        return (int) longInteger(key, min, max);
    }

    /** A whole number from min to max. */
    public long longInteger(String key, long min, long max) {
        return ranged(key, new Range(min, max, Long::toString), Quantities::integer);
    }

    /** A whole number from min to max that is a power of two; min must be one. */
    public int powerOfTwo(String key, int min, int max) {
        return (int) powerOfTwo(key, min, longInteger(key, min, max));
    }

    /** A size in bytes from min to max; a bare number in the file is bytes. */
    public long bytes(String key, long min, long max) {
        return ranged(key, new Range(min, max, Quantities::formatBytes), Quantities::bytes);
    }

    /** A size in bytes from min to max that is a power of two; min must be one. */
    public long powerOfTwoBytes(String key, long min, long max) {
        return powerOfTwo(key, min, bytes(key, min, max));
    }

    /** A duration in nanoseconds from min to max; a bare number in the file is an error. */
    public long durationNs(String key, long minNs, long maxNs) {
        return ranged(key, new Range(minNs, maxNs, Quantities::formatNs), Quantities::durationNs);
    }

    /** As {@link #durationNs} from 0 on; the word {@code forever} is {@link Long#MAX_VALUE}. */
    long durationOrForeverNs(String key, long maxNs) {
        ConfigValue value = find(key);
        return value != null && "forever".equals(value.unwrapped()) ? Long.MAX_VALUE : durationNs(key, 0, maxNs);
    }

    /** One of the constants of an enum; {@code low-latency} in the file is {@code LOW_LATENCY}. */
    public <E extends Enum<E>> E choice(String key, Class<E> type) {
        E[] constants = type.getEnumConstants();
        String text = text(key);
        for (E constant : constants) {
            if (fileName(constant).equals(text.toLowerCase(Locale.ROOT))) {
                return constant;
            }
        }
        if (!isRejected(key)) {
            List<String> names =
                    List.of(constants).stream().map(SectionReader::fileName).toList();
            reject(key, Quantities.quoted(text) + " is not a valid value; write " + String.join(" or ", names));
        }
        return constants[0];
    }

    /** A string, without surrounding white space. */
    public String text(String key) {
        ConfigValue value = find(key);
        try {
            return value == null ? "" : Quantities.scalar(value, "a text");
        } catch (IllegalArgumentException e) {
            reject(key, String.valueOf(e.getMessage()));
            return "";
        }
    }

    /**
     * As {@link #text}, for a value in which {@code //} and {@code #} can stand. A comment that cuts it off is an error.
     *
     * @hidden Internal, not part of the API.
     */
    public String freeText(String key) {
        source.markAsFreeText(absolute(key));
        return text(key);
    }

    /** A string exactly as it is written. No error quotes it. */
    String secret(String key) {
        source.markAsFreeText(absolute(key));
        ConfigValue value = find(key);
        if (value == null) {
            return "";
        }
        if (value.valueType() != ConfigValueType.STRING) {
            reject(key, "is not a string; write it in double quotes");
            return "";
        }
        return decoded(key, value);
    }

    /** Does not quote the value, which may be a secret. */
    private String decoded(String key, ConfigValue value) {
        String text = String.valueOf(value.unwrapped());
        if (SavedText.isUndecoded(text)) {
            reject(key, "has a character that " + Typing.whyUndecoded(value.origin()));
        }
        return text;
    }

    /**
     * A list of strings. An error shows the example.
     *
     * @param takesAny whether an element of another type is converted, and one that did not decode is kept
     */
    List<String> texts(String key, String example, boolean takesAny) {
        ConfigValue value = find(key);
        if (value instanceof ConfigList list
                && (takesAny || list.stream().allMatch(one -> one.valueType() == ConfigValueType.STRING))) {
            return list.stream()
                    .map(one -> takesAny ? String.valueOf(one.unwrapped()) : decoded(key, one))
                    .toList();
        }
        if (value != null) {
            reject(key, "is not a list of strings; write, for example, " + key + " = " + example);
        }
        return List.of();
    }

    /** A reader of another section. */
    SectionReader at(String section) {
        return new SectionReader(source, section);
    }

    /** Whether a running process has read its file again. */
    boolean isReread() {
        return source.file() instanceof SecurityConfig.Origin file && file.isReread();
    }

    SecurityConfig.@Nullable Origin origin() {
        return source.file();
    }

    /** A host name or IP address, without a port. May be empty. */
    public String host(String key) {
        String text = text(key);
        Matcher parts = HOST_AND_PORT.matcher(text);
        if (parts.matches()) {
            reject(
                    key,
                    Typing.quoted(text) + " is more than a host; write \"" + parts.group(1)
                            + "\" alone, and a port under its own key");
            return text;
        }
        try {
            Address.requireWellFormed(text);
        } catch (IllegalArgumentException e) {
            reject(key, Typing.quoted(text) + " is not a valid IP address; correct it");
        }
        return text;
    }

    /** A path. A leading {@code ~} is the home directory, and a relative one is resolved against the directory of the configuration file. */
    public Path path(String key) {
        String text = freeText(key);
        if (isRejected(key)) {
            rejectDataUnder(key);
        } else if (text.isEmpty()) {
            reject(key, "is empty; write a path");
        }
        try {
            Path expanded = source.directory().resolve(HomePaths.expand(text));
            if (HomePaths.isUnderHome(text)) {
                rejectUnexpanded(key, source.directory().resolve(text), expanded);
            }
            return expanded;
        } catch (InvalidPathException e) {
            reject(key, Quantities.quoted(text) + " is not a path: " + e.getReason());
        } catch (IllegalArgumentException e) {
            reject(key, String.valueOf(e.getMessage()));
        }
        return source.directory();
    }

    /** Earlier releases made a folder named {@code ~}. A node with its data there would begin without them in the home directory. */
    private void rejectUnexpanded(String key, Path literal, Path expanded) {
        if (Files.exists(literal)) {
            reject(
                    key,
                    "means " + expanded + ", but an earlier release has made " + literal
                            + "; move that there, or put ./ before the ~ to keep using it");
        }
    }

    /** A node that was started with a mistyped path has its data there, and would begin without them at the right one. */
    private void rejectDataUnder(String key) {
        if (source.find(absolute(key)) instanceof ConfigValue value && value.unwrapped() instanceof String mistyped) {
            Path path = source.directory().resolve(mistyped.strip().replace("\0", ""));
            if (Files.exists(path)) {
                reject(
                        key,
                        "exists as it was written, " + Typing.quoted(path.toString())
                                + "; rename that to the right path, or its data are left behind");
            }
        }
    }

    /** True, yes or on; or false, no or off. Case and surrounding white space do not matter. */
    public boolean flag(String key) {
        ConfigValue value = find(key);
        String word = value == null ? "false" : String.valueOf(value.unwrapped());
        return switch (word.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> {
                reject(key, "is neither true nor false; write one of them");
                yield false;
            }
        };
    }

    /** A reader for each element of a list of objects. */
    public List<SectionReader> list(String key) {
        ConfigValue value = find(key);
        if (value == null) {
            return List.of();
        }
        if (!(value instanceof ConfigList list)) {
            reject(key, "is not a list; write " + key + " = [ { … }, { … } ]");
            return List.of();
        }
        List<SectionReader> members = new ArrayList<>();
        for (int i = 0; i < list.size(); i++) {
            String memberKey = key + "[" + i + "]";
            if (list.get(i) instanceof ConfigObject member) {
                members.add(new SectionReader(source.member(member, absolute(memberKey)), absolute(memberKey)));
            } else {
                source.errors()
                        .add(list.get(i).origin(), absolute(memberKey), "is not a section; write { key = value, … }");
            }
        }
        return members;
    }

    /** Whether the key has a value. For the keys of list elements, which have no defaults. */
    public boolean has(String key) {
        ConfigValue value = source.find(absolute(key));
        return value != null && !Quantities.isAbsent(value);
    }

    /**
     * Records an error.
     *
     * @param message what is wrong, and what to do
     */
    public void reject(String key, String message) {
        ConfigValue value = source.find(absolute(key));
        source.errors().add(value == null ? source.origin() : value.origin(), absolute(key), message);
    }

    /**
     * Records a warning for each of these keys that differs from its default. That is no error, because a shared file may serve several setups.
     *
     * @param when completes "has no effect", and says what to do
     * @hidden Internal, not part of the API.
     */
    public void warnOfNoEffect(String when, String... keys) {
        for (String key : keys) {
            if (source.isChanged(absolute(key)) && source.find(absolute(key)) instanceof ConfigValue value) {
                source.errors().warn(value.origin(), absolute(key), "has no effect " + when);
            }
        }
    }

    /** Whether an error was recorded for this key; if so, the value returned for it was a placeholder. */
    public boolean isRejected(String key) {
        return source.errors().isRejected(absolute(key));
    }

    private long ranged(String key, Range range, ToLongFunction<ConfigValue> parse) {
        ConfigValue found = find(key);
        if (found == null) {
            return range.min();
        }
        try {
            long value = parse.applyAsLong(found);
            if (value >= range.min() && value <= range.max()) {
                return value;
            }
            String text = Quantities.scalar(found, "");
            reject(key, text + (value < range.min() ? " is too small" : " is too large") + "; use " + range);
        } catch (IllegalArgumentException e) {
            reject(key, String.valueOf(e.getMessage()));
        }
        return range.min();
    }

    private long powerOfTwo(String key, long min, long value) {
        if (Long.bitCount(value) == 1) {
            return value;
        }
        if (!isRejected(key)) {
            long below = Long.highestOneBit(value);
            String nearest = below >= 1024 ? Quantities.formatBytes(below) : Long.toString(below);
            reject(key, value + " is not a power of two; use " + nearest + " or double that");
        }
        return min;
    }

    private @Nullable ConfigValue find(String key) {
        ConfigValue value = source.find(absolute(key));
        if (value == null || value.valueType() == ConfigValueType.NULL) {
            reject(key, "is not set; add " + key.substring(key.lastIndexOf('.') + 1) + " = …");
            return null;
        }
        return value;
    }

    private String absolute(String key) {
        return path + "." + key;
    }

    private static String fileName(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private record Range(long min, long max, LongFunction<String> format) {
        @Override
        public String toString() {
            return format.apply(min) + " to " + format.apply(max);
        }
    }
}
