package io.balsa.tidy;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A page of the manual: the README, the other Markdown files beside it, and those under docs/ and architecture/. */
record Page(Path file, String text) {
    private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```");
    private static final Pattern REMOVED = Pattern.compile("(?ms)^### (Removed|Moved)$.*?(?=^##)");
    private static final Pattern CODE = Pattern.compile("`([^`\n]+)`");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern COMMAND = Pattern.compile("\\./balsa( [^`\n#|]*)");
    private static final Pattern PACKAGE_TABLE = Pattern.compile("(?m)^\\| *package *\\|.*\n((?:\\|.*\n?)+)");
    private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\|([^|\n]*)");

    static List<Page> all() {
        Stream<Path> below = Stream.of("docs", "architecture")
                .flatMap(folder -> Repository.filesUnder(Repository.ROOT.resolve(folder), ".md").stream());
        Stream<Path> beside = Stream.of("README.md", "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md")
                .map(Repository.ROOT::resolve);
        return Stream.concat(beside, below)
                .map(file -> new Page(file, Repository.read(file)))
                .toList();
    }

    /** What stands between single backticks, but for the changelog's lists of what is gone. */
    Stream<String> codes() {
        String present = file.endsWith("CHANGELOG.md") ? REMOVED.matcher(text).replaceAll("") : text;
        return find(CODE, FENCED.matcher(present).replaceAll(""));
    }

    /** The names in the first column of tables that have the heading "package" there. */
    Stream<String> listedPackages() {
        return find(PACKAGE_TABLE, text).flatMap(rows -> find(FIRST_CELL, rows)).flatMap(cell -> find(CODE, cell));
    }

    /** Whether an example on this page declares or imports that type, and has the member if the name includes one. */
    boolean declares(String name) {
        String[] parts = name.split("\\.");
        Pattern type = Pattern.compile("\\b((class|interface|record|enum) |import [\\w.]+\\.)" + parts[0] + "\\b");
        return FENCED.matcher(text)
                .results()
                .map(MatchResult::group)
                .filter(type.asPredicate())
                .anyMatch(example -> Stream.of(parts)
                        .allMatch(part -> Pattern.compile("\\b" + part + "\\b")
                                .matcher(example)
                                .find()));
    }

    /** Where links lead, but for those out of the repository. */
    Stream<String> links() {
        return find(LINK, FENCED.matcher(text).replaceAll("")).filter(link -> !link.contains("://"));
    }

    /** What follows {@code ./balsa}, in examples and in the text. */
    Stream<String> commands() {
        return find(COMMAND, text).map(String::strip);
    }

    /** Whether a link can lead to that section, by its heading as GitHub writes it. */
    boolean hasSection(String anchor) {
        return find(HEADING, text)
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .anyMatch(anchor::equals);
    }

    @Override
    public String toString() {
        return Repository.relative(file);
    }

    private static Stream<String> find(Pattern pattern, String in) {
        return pattern.matcher(in).results().map((MatchResult found) -> found.group(1));
    }
}
