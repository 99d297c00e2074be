package io.balsa.server.ethernet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The code blocks of a page of the manual. */
record ManualPage(List<Block> blocks) {
    static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final Pattern FENCED = Pattern.compile("```(\\w+)\n(.*?)```", Pattern.DOTALL);

    record Block(String language, String text) {}

    /** @param name relative to docs, without the extension */
    static ManualPage read(String name) throws IOException {
        return new ManualPage(FENCED.matcher(Files.readString(ROOT.resolve("docs/" + name + ".md")))
                .results()
                .map(found -> new Block(found.group(1), found.group(2).stripIndent()))
                .toList());
    }

    /** The first block of a page that has these words. */
    static String block(String name, String words) throws IOException {
        return read(name).blocks().stream()
                .map(Block::text)
                .filter(text -> text.contains(words))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " has no code block with " + words));
    }
}
