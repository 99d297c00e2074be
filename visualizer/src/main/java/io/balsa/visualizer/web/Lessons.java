package io.balsa.visualizer.web;

import io.balsa.simulator.trace.JsonLine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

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
        return NAMES.stream().map(Lessons::toJson).toList().toString();
    }

    private static String toJson(String name) {
        String text = read(name);
        return new JsonLine()
                .addText("name", name)
                .addText("title", text.lines().findFirst().orElse(name).replaceFirst("^#\\s*", ""))
                .addText("text", text)
                .end();
    }

    private static String read(String name) {
        try (InputStream in = Lessons.class.getResourceAsStream(FOLDER + name + ".txt")) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
