package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.ServiceLoader;

/**
 * The sections on a class path and their defaults, from every {@code reference.conf} that mentions one of them. The files are read here and not by the
 * library, which would ask for types and dates of the files, and looks at each letter of their comments. Both takes long in a JVM that has just started.
 *
 * @param sections   Balsa's own, then those of the class path
 * @param paths      that hold all keys of the sections: {@code balsa}, and the path of each section outside it
 * @param unresolved so that a default may be made of a value that the file sets
 * @param resolved   the defaults on their own
 */
record Reference(List<ConfigSection<?>> sections, List<String> paths, Config unresolved, Config resolved) {
    static final String ROOT = "balsa";

    private static final ConfigParseOptions OPTIONS =
            ConfigParseOptions.defaults().setAllowMissing(false).setOriginDescription(Origins.REFERENCE);

    static final Reference CLASS_PATH = of(Reference.class.getClassLoader());

    static Reference of(ClassLoader loader) {
        List<ConfigSection<?>> sections = new ArrayList<>(List.of(
                new ClusterSection(),
                new RaftSection(),
                new LimitsSection(),
                new LoopSection(),
                new SnapshotSection(),
                new SessionSection()));
        for (ConfigSection<?> section : ServiceLoader.load(ConfigSection.class, loader)) {
            sections.add(section);
        }
        List<String> paths = new ArrayList<>(List.of(ROOT));
        for (ConfigSection<?> section : sections) {
            if (!rootOf(section.path()).equals(ROOT) && !paths.contains(section.path())) {
                paths.add(section.path());
            }
        }
        Config defaults = only(paths, read(loader, paths));
        return new Reference(List.copyOf(sections), List.copyOf(paths), defaults, defaults.resolve());
    }

    /** The values that belong to a section. */
    Config keysOf(Config values) {
        return only(paths, values);
    }

    /** Whether a section lies at or under this name at the top of a file. */
    boolean hasRoot(String name) {
        return paths.stream().anyMatch(path -> rootOf(path).equals(name));
    }

    /** Whether this key has a default in a section outside {@code balsa}. Other programs' system properties may begin alike. */
    boolean isOutsideBalsa(String key) {
        return paths.stream().anyMatch(path -> !path.equals(ROOT) && key.startsWith(path + "."))
                && KnownKeys.of(resolved.root(), "").contains(key);
    }

    private static String rootOf(String path) {
        int dot = path.indexOf('.');
        return dot < 0 ? path : path.substring(0, dot);
    }

    private static Config only(List<String> paths, Config values) {
        Config kept = ConfigFactory.empty();
        for (String path : paths) {
            kept = values.withOnlyPath(path).withFallback(kept);
        }
        return kept;
    }

    /** What comes first on the class path counts. */
    private static Config read(ClassLoader loader, List<String> paths) {
        Config defaults = ConfigFactory.empty();
        try {
            for (URL file : Collections.list(loader.getResources(Origins.REFERENCE))) {
                String text = text(file);
                if (paths.stream().anyMatch(path -> text.contains(rootOf(path)))) {
                    defaults = defaults.withFallback(ConfigFactory.parseString(withoutComments(text), OPTIONS));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(Origins.REFERENCE + " cannot be read from the class path", e);
        }
        return defaults;
    }

    private static String text(URL file) throws IOException {
        try (InputStream in = file.openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Lines that are comments become empty, so that the others keep their numbers. */
    static String withoutComments(String text) {
        if (text.contains("\"\"\"")) {
            // A line in such quotes is text, whatever it begins with.
            return text;
        }
        StringBuilder rest = new StringBuilder(text.length());
        for (int at = 0; at < text.length(); ) {
            int feed = text.indexOf('\n', at);
            int end = feed < 0 ? text.length() : feed + 1;
            int first = at;
            while (first < end && text.charAt(first) == ' ') {
                first++;
            }
            if (first < end && text.charAt(first) == '#') {
                rest.append('\n');
            } else {
                rest.append(text, at, end);
            }
            at = end;
        }
        return rest.toString();
    }
}
