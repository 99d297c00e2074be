package io.balsa.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** All the Java of the last release's manual: the blocks and excerpts of its pages, and the sources of its examples with their tests. */
final class LastRelease {
    /** Indented lines between empty ones, or the one call that stands in a block of text. */
    private static final Pattern EXCERPT = Pattern.compile("(?m)(?<=\n\n)(?: {4}.*\n)+|^SchemaFile\\.check.*");

    private LastRelease() {}

    static List<String> sources(Manual manual) throws IOException {
        List<String> sources = new ArrayList<>(manual.examples());
        sources.addAll(excerpts(manual));
        for (String file : manual.files("", ".java")) {
            // The one edit, which is a step in the changelog: a test of the order book calls a constructor that is
            // gone.
            sources.add(manual.read(file)
                    .replace(
                            "new SessionConfig(10_000_000_000L, 1024, 1 << 20, 64 << 20",
                            "new SessionConfig(10_000_000_000L, 1024, 1 << 20, 64 << 20,"
                                    + " SessionConfig.Messages.DEFAULT, 0"));
        }
        return sources;
    }

    /** Only the pages for developers have such excerpts of Java. */
    private static List<String> excerpts(Manual manual) throws IOException {
        String sources;
        try (InputStream wrappers = Objects.requireNonNull(LastRelease.class.getResourceAsStream("excerpts.txt"))) {
            sources = new String(wrappers.readAllBytes(), UTF_8);
        }
        for (String page : manual.files("docs/develop", ".md")) {
            String name = Path.of(page).getFileName().toString().replace(".md", "");
            String text = manual.read(page).replaceAll("(?s)```(?!text\nSchemaFile)\\w+\n.*?```", "");
            int number = 0;
            for (var excerpt : EXCERPT.matcher(text).results().toList()) {
                String place = "${" + name + " " + ++number + "}";
                assertThat(sources)
                        .as("a place in excerpts.txt for%n%s", excerpt.group())
                        .contains(place);
                sources = sources.replace(place, excerpt.group());
            }
        }
        return List.of(sources.split("(?m)^// ----$"));
    }
}
