package io.balsa.config;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys that mean something, by their full paths, and what a mistyped one was probably meant to be. */
final class KnownKeys {
    static final String DOTS_IN_QUOTES =
            "is one name because of its quotes, which no key has; write it without quotes, or each part as a section";

    private static final int MOST_SLIPS = 3;

    private final Set<String> keys;
    private final Set<String> sections = new LinkedHashSet<>();

    KnownKeys(Set<String> keys) {
        this.keys = keys;
        for (String key : keys) {
            for (int dot = key.indexOf('.'); dot > 0; dot = key.indexOf('.', dot + 1)) {
                sections.add(key.substring(0, dot));
            }
        }
    }

    /** Every key that has a value in these defaults, null included. */
    static Set<String> of(ConfigObject defaults, String base) {
        return leaves(defaults, base).keySet();
    }

    /** The values by their full paths. They need not be resolved. */
    static Map<String, ConfigValue> leaves(ConfigObject values, String base) {
        Map<String, ConfigValue> leaves = new LinkedHashMap<>();
        values.forEach((name, value) -> {
            if (value instanceof ConfigObject section && hasKeys(section)) {
                leaves.putAll(leaves(section, base + name + "."));
            } else {
                leaves.put(base + name, value);
            }
        });
        return leaves;
    }

    /** False for a section that is merged with a substitution, whose keys are not known yet. */
    static boolean hasKeys(ConfigObject section) {
        try {
            var unused = section.keySet();
            return true;
        } catch (com.typesafe.config.ConfigException.NotResolved e) {
            return false;
        }
    }

    /** Whether a path is the other one, or lies under it. */
    static boolean isWithin(String path, String section) {
        return path.equals(section) || path.startsWith(section + ".");
    }

    /** Whether this is a key, or so near to one that it can only be a misspelling. */
    boolean isKeyOrSlip(String path) {
        int slips = leaf(path).length() > 5 ? 2 : 1;
        return keys.contains(path) || keys.stream().anyMatch(key -> Spelling.distance(path, key) <= slips);
    }

    Set<String> keys() {
        return keys;
    }

    /** Notes an error for every key that is not known, and for every section that is none. */
    void reject(ConfigObject values, String base, Errors errors) {
        for (Map.Entry<String, ConfigValue> entry : values.entrySet()) {
            String path = base + entry.getKey();
            ConfigValue value = entry.getValue();
            if (entry.getKey().indexOf('.') >= 0) {
                errors.add(value.origin(), path, DOTS_IN_QUOTES);
            } else if (keys.contains(path)) {
                continue;
            } else if (!sections.contains(path)) {
                errors.add(value.origin(), path, "is not a known key; " + advice(path));
            } else if (value instanceof ConfigObject section) {
                reject(section, path + ".", errors);
            } else {
                errors.add(value.origin(), path, "is a section; write " + entry.getKey() + " { key = value }");
            }
        }
    }

    /** Whether this is an unknown section that is no misspelling of a known one, and so belongs to another program. */
    boolean isForeign(String path, ConfigValue value) {
        return value instanceof ConfigObject
                && !keys.contains(path)
                && !sections.contains(path)
                && sections.stream().noneMatch(section -> isMistyped(leaf(path), value, section));
    }

    /**
     * Whether a name was meant to be that of a known section: it is one slip away, or a few slips away and holds a key of that section.
     * The name alone would not do: {@code book} is two letters from {@code loop}, and {@code kafka} three from {@code balsa}.
     */
    boolean isMistyped(String name, ConfigValue value, String section) {
        String written = name.toLowerCase(Locale.ROOT);
        String meant = leaf(section);
        int distance = Spelling.distance(written, meant);
        if (distance <= 1 || distance == 2 && hasSameLetters(written, meant)) {
            return true;
        }
        return distance <= MOST_SLIPS
                && value instanceof ConfigObject inner
                && of(inner, section + ".").stream().anyMatch(keys::contains);
    }

    private static boolean hasSameLetters(String a, String b) {
        return Arrays.equals(a.chars().sorted().toArray(), b.chars().sorted().toArray());
    }

    private String advice(String path) {
        String nearest = nearest(path);
        return nearest != null
                ? "did you mean \"" + nearest + "\"?"
                : "remove it, or put the module that has it on the class path";
    }

    /** The known path most like this one, or null when none is like it. */
    @Nullable
    String nearest(String path) {
        String leaf = leaf(path);
        String nearest = null;
        double least = 2 + Math.floorDiv(leaf.length(), 5);
        for (Set<String> candidates : List.of(keys, sections)) {
            for (String candidate : candidates) {
                double distance = distance(path, candidate);
                if (distance < least || distance == least && (nearest == null || candidate.compareTo(nearest) < 0)) {
                    nearest = candidate;
                    least = distance;
                }
            }
        }
        return nearest;
    }

    /**
     * The right key in the wrong section is as near as a letter that slipped. Another form of the same word, as {@code deny} of {@code denied},
     * is nearer than two such letters, which can turn one short word into any other.
     */
    private static double distance(String path, String candidate) {
        String leaf = leaf(path);
        if (leaf(candidate).equals(leaf)) {
            return 1;
        }
        boolean hasStem = leaf.length() > 3 && candidate.startsWith(path.substring(0, path.length() - 1));
        int slips = Spelling.distance(path, candidate);
        if (slips == 2
                && Arrays.equals(
                        path.chars().sorted().toArray(),
                        candidate.chars().sorted().toArray())) {
            // Two swapped letters are one slip.
            return 1;
        }
        return hasStem ? Math.min(slips, 2 - 1.0 / Math.max(1, slips)) : slips;
    }

    private static String leaf(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }
}
