package io.balsa.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A titled table of a report. */
final class MarkdownTable {
    private final String title;
    private final List<String> head;
    private final List<List<String>> lines = new ArrayList<>();

    MarkdownTable(String title, List<String> head) {
        this.title = title;
        this.head = head;
    }

    MarkdownTable(String title, String first, Stream<String> others) {
        this(title, Stream.concat(Stream.of(first), others).toList());
    }

    void add(List<String> labels, Stream<String> cells) {
        lines.add(Stream.concat(labels.stream(), cells).toList());
    }

    void add(String... cells) {
        lines.add(List.of(cells));
    }

    /** Empty while it has no lines. */
    String text() {
        StringBuilder text = new StringBuilder("\n**" + title + "**\n\n" + line(head));
        text.append("|---".repeat(head.size())).append("|\n");
        lines.forEach(line -> text.append(line(line)));
        return lines.isEmpty() ? "" : text.toString();
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells).replace('\n', ' ').replace("<", "\\<") + " |\n";
    }
}
