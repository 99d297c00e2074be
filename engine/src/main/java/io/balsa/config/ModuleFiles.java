package io.balsa.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Finds the sections and defaults on a class path. A shaded jar keeps only one {@code reference.conf} and one service file unless its build
 * merges them. So each of Balsa's jars has a copy of both under a name of its own, which the root {@code pom.xml} adds.
 */
final class ModuleFiles {
    private static final List<String> MODULES = List.of("engine", "journal", "transport-aeron", "redis");

    private ModuleFiles() {}

    /** The engine's sections, then those of the class path. */
    static List<ConfigSection<?>> sections(ClassLoader loader) {
        List<ConfigSection<?>> sections = new ArrayList<>(EngineSection.ALL);
        List<String> found = new ArrayList<>();
        for (ConfigSection<?> section : ServiceLoader.load(ConfigSection.class, loader)) {
            sections.add(section);
            found.add(section.getClass().getName());
        }
        // If the classes were relocated, this name has changed too, and no copy with the old class names is found.
        for (String services : copies(loader, ConfigSection.class.getName())) {
            for (String line : services.split("\n", -1)) {
                if (!line.isBlank() && !found.contains(line.strip())) {
                    sections.add(section(loader, line.strip()));
                }
            }
        }
        return sections;
    }

    private static ConfigSection<?> section(ClassLoader loader, String name) {
        try {
            return (ConfigSection<?>)
                    Class.forName(name, true, loader).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    name + " cannot be loaded; if you minimize or relocate a shaded jar, keep all of io.balsa together",
                    e);
        }
    }

    /**
     * The text of each {@code reference.conf}, highest priority first. Not {@code ConfigFactory.parseResources}: that also asks for the type
     * and date of each file, which costs a new JVM about 12 ms of CPU time.
     */
    static List<String> references(ClassLoader loader) {
        List<String> texts = read(loader, Origins.REFERENCE);
        for (String copy : copies(loader, Origins.REFERENCE)) {
            if (texts.stream().noneMatch(text -> text.contains(copy))) {
                texts.add(copy);
            }
        }
        return texts;
    }

    private static List<String> copies(ClassLoader loader, String name) {
        List<String> texts = new ArrayList<>();
        for (String module : MODULES) {
            URL file = loader.getResource(Defaults.copyOf(module, name));
            if (file != null) {
                texts.add(Defaults.text(file));
            }
        }
        return texts;
    }

    private static List<String> read(ClassLoader loader, String name) {
        List<String> texts = new ArrayList<>();
        try {
            for (URL file : Collections.list(loader.getResources(name))) {
                texts.add(Defaults.text(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(name + " cannot be read from the class path", e);
        }
        return texts;
    }
}
