package io.balsa.visualizer.web;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The lessons of the page: scenarios whose comments explain what is seen, in the order in which one learns. */
final class Lessons {
    private static final String FOLDER = "/io/balsa/visualizer/lessons/";
    private static final List<String> NAMES = List.of(
            "election",
            "replication",
            "partition",
            "pre-vote",
            "figure-7",
            "figure-8",
            "stale-read",
            "joint-change",
            "lost-disk");

    private Lessons() {}

    /** {@code [{name, title, text}]}. */
    static String toJson() {
        ArrayNode lessons = JsonNodeFactory.instance.arrayNode();
        for (String name : NAMES) {
            String text = read(name);
            lessons.addObject()
                    .put("name", name)
                    .put("title", text.lines().findFirst().orElse(name).replaceFirst("^#\\s*", ""))
                    .put("text", text);
        }
        return lessons.toString();
    }

    private static String read(String name) {
        try (InputStream in = Lessons.class.getResourceAsStream(FOLDER + name + ".txt")) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
