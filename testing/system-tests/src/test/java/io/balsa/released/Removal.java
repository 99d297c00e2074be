package io.balsa.released;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A line of {@code docs/released-names.txt} whose name a release has removed, such as {@code key balsa.a.b [removed in 0.10.0]}. */
record Removal(String name, String release) {
    private static final Pattern LINE = Pattern.compile("(.*) \\[removed in ([\\d.]+)]");
    static final String HEADING = "### Removed";

    static Optional<Removal> parse(String line) {
        Matcher found = LINE.matcher(line);
        return found.matches() ? Optional.of(new Removal(found.group(1), found.group(2))) : Optional.empty();
    }

    String line() {
        return name + " [removed in " + release + "]";
    }

    /** What a user would search the changelog for: the top-level class, the key, the metric, the message, or the command or flag. */
    String subject() {
        String[] words = name.split(" ");
        return switch (words[0]) {
            case "class" -> topLevel(PublicClasses.typeOf(name.substring("class ".length())));
            case "key" -> words[1].substring("balsa.".length());
            case "metric" -> words[2].replaceFirst("\\{.*", "");
            case "wire" -> words[3].replaceFirst("#.*", "");
            default -> words[words.length - 1];
        };
    }

    private static String topLevel(String binaryName) {
        return binaryName.replaceFirst(".*\\.", "").replaceFirst("\\$.*", "");
    }

    boolean hasStepIn(String changelog) {
        String steps = section(section(changelog, "## " + release), HEADING);
        return Pattern.compile("(?<![\\w-])" + Pattern.quote(subject()) + "(?![\\w-])")
                .matcher(steps)
                .find();
    }

    /** The text under a heading, up to the next one of its level. */
    private static String section(String text, String heading) {
        String[] around = text.split("(?m)^" + Pattern.quote(heading) + "$", 2);
        return around.length < 2 ? "" : around[1].split("(?m)^" + heading.split(" ")[0] + " ", 2)[0];
    }
}
