package io.balsa.manual;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns {@code reference.conf} files into Markdown, with one table a section. A comment describes the section, or all the keys, directly below it. */
final class ConfigurationReference {
    private static final Pattern SECTION = Pattern.compile("([a-z-]+) \\{");
    private static final Pattern KEY = Pattern.compile("([a-z0-9-]+) = (.+)");
    /** A line of a comment that explains one value or field, in a second column. */
    private static final Pattern TERM = Pattern.compile(" *(\\S+) {2,}(\\S.*)");

    private static final Pattern PAGE = Pattern.compile("docs/([a-z/-]+\\.md)(#[a-z-]+)?");

    private final StringBuilder page = new StringBuilder();
    private final StringBuilder examples = new StringBuilder();
    private final Deque<String> path = new ArrayDeque<>();
    private final List<String> comment = new ArrayList<>();
    private final Map<String, String> defaults = new LinkedHashMap<>();
    private boolean inTable;

    private ConfigurationReference() {}

    /** @throws IllegalArgumentException for a key without a comment, or syntax that the page would leave out */
    static String of(String referenceConf) {
        ConfigurationReference reference = new ConfigurationReference();
        referenceConf.lines().map(String::strip).forEach(reference::read);
        return PAGE.matcher(reference.page).replaceAll("[$1](../$1$2)");
    }

    private void read(String line) {
        Matcher key = KEY.matcher(line);
        if (key.matches()) {
            defaults.put(String.join(".", path) + "." + key.group(1), key.group(2));
            return;
        }
        if (!defaults.isEmpty()) {
            writeKeys();
        }
        Matcher section = SECTION.matcher(line);
        if (line.startsWith("#")) {
            comment.add(line.replaceFirst("# ?", ""));
        } else if (section.matches()) {
            open(section.group(1));
        } else if (line.equals("}")) {
            endTable();
            path.removeLast();
        } else if (line.isEmpty()) {
            comment.clear();
        } else {
            throw new IllegalArgumentException("write one section or one key on each line of reference.conf: " + line);
        }
    }

    private void open(String section) {
        endTable();
        if (!path.isEmpty()) {
            page.append("## ").append(name(section)).append("\n\n");
            takeComment().forEach(block -> page.append(block).append("\n\n"));
        }
        path.addLast(section);
    }

    /** The path without the root, which all sections share. */
    private String name(String last) {
        return (String.join(".", path) + "." + last).replaceFirst("^balsa\\.", "");
    }

    private void writeKeys() {
        if (comment.isEmpty()) {
            throw new IllegalArgumentException("add a comment to reference.conf above " + defaults.keySet());
        }
        if (!inTable) {
            page.append("| key and default | meaning |\n|---|---|\n");
            inTable = true;
        }
        List<String> keys = defaults.entrySet().stream()
                .map(key -> key.getValue().equals("null")
                        ? "`" + key.getKey() + "` (required)"
                        : "`" + key.getKey() + "=" + key.getValue() + "`")
                .toList();
        String meaning =
                String.join("<br>", takeComment()).replace("<br>- ", "<br>").replaceFirst("^- ", "");
        page.append("| %s | %s |\n".formatted(String.join("<br>", keys), meaning.replace("|", "\\|")));
        defaults.clear();
    }

    /** A cell cannot hold a block of code, so the examples follow their table. */
    private void endTable() {
        page.append(inTable ? "\n" : "").append(examples);
        examples.setLength(0);
        inTable = false;
    }

    private List<String> takeComment() {
        List<String> blocks = new ArrayList<>();
        for (int at = 0; at < comment.size(); ) {
            at = comment.get(at).endsWith(" = [") ? addExample(at) : addText(at, blocks);
        }
        comment.clear();
        return blocks;
    }

    private int addExample(int from) {
        int end = from + comment.subList(from, comment.size()).indexOf("]") + 1;
        if (end == from) {
            throw new IllegalArgumentException("this example in reference.conf does not end: " + comment.get(from));
        }
        examples.append("```hocon\n%s.%s\n```\n\n"
                .formatted(String.join(".", path), String.join("\n", comment.subList(from, end))));
        return end;
    }

    /** Indented lines and lines with two columns are list items. Deeper indentation continues an item. */
    private int addText(int at, List<String> blocks) {
        String line = comment.get(at);
        Matcher term = TERM.matcher(line);
        boolean afterItem = !blocks.isEmpty() && blocks.getLast().startsWith("- ");
        boolean afterParagraph = !blocks.isEmpty() && !afterItem;
        String text = escape(line.strip());
        if (term.matches()) {
            blocks.add("- `" + term.group(1) + "`: " + escape(term.group(2)));
        } else if (line.startsWith("   ") ? afterItem : afterParagraph && !line.startsWith(" ")) {
            blocks.add(blocks.removeLast() + " " + text);
        } else {
            blocks.add(line.startsWith(" ") ? "- " + text : text);
        }
        return at + 1;
    }

    private static String escape(String text) {
        return text.replace("<", "&lt;").replace("*", "\\*");
    }
}
