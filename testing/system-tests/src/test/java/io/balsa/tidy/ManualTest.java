package io.balsa.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the pages of the manual link to and name in backticks exists. */
class ManualTest {
    private static final List<Page> PAGES = Page.all();
    private static final Path INDEX = Repository.ROOT.resolve("docs/README.md");
    private static final Existing EXISTING = new Existing();

    private static final Pattern FILE = Pattern.compile(
            "(docs|architecture|engine|journal|transport-aeron|simulator|typed|admin|cli|system-tests|visualizer|redis|server|examples|benchmarks)/[\\w./-]+"
                + "|[a-z][\\w./-]*\\.(md|conf|xml|args|java|tla)");
    private static final Pattern PAGE_PATH = Pattern.compile("(docs|architecture)/[\\w/-]+\\.md(#[\\w-]+)?");
    private static final Pattern CODE = Pattern.compile("([a-z]\\w*\\.)*[A-Z][A-Z0-9]*[a-z]\\w*([.#]\\w+)*");
    private static final Pattern PACKAGE = Pattern.compile("(io\\.balsa|internal(?=\\.))(\\.[a-z]\\w*)*");
    private static final Pattern KEY =
            Pattern.compile("(balsa|cluster|raft|limits|loop|journal|transport|driver|udp|links|server)(\\.[a-z-]+)+");

    /** Names that look like classes but belong to systemd, to containers or to the simulator's reports. */
    private static final Set<String> NOT_JAVA = Set.of(
            "LimitNOFILE",
            "LimitMEMLOCK",
            "RemoveIPC",
            "Determinism",
            "Containerfile",
            "RollingUpdate",
            "Parallel",
            "MaxUnavailableStatefulSet",
            "OnDelete");

    /** The pages and headings that the messages, alerts and sample files of the last release name. Its nodes still print them. */
    private static final String RELEASED = """
        backup.md
        backup.md#timers-after-a-restore
        configuration.md
        configuration.md#changing-a-setting
        develop/calls.md#slow-queries
        develop/embedding.md
        develop/messages.md#delivery-guarantees
        develop/releasing.md
        develop/releasing.md#a-replay-that-differs
        develop/releasing.md#changing-types
        develop/sessions.md
        develop/state-machine.md#timers-under-load
        develop/typed-state.md
        divergence.md
        full-disk.md
        guarantees.md
        membership.md
        metrics.md
        operating.md
        operating.md#reset-the-cluster-time
        operating.md#the-first-start
        performance.md
        recovery.md
        recovery.md#drills
        redis/redis.md
        repair.md
        replay.md
        replay.md#an-auditor-that-differs
        security.md
        sizing.md
        sizing.md#capacity-and-overload
        standby.md
        troubleshooting.md
        troubleshooting.md#slow-commits
        tuning.md
        tuning.md#settings-for-a-distance
        tuning.md#warm-up
        upgrading.md
        """;

    @Test
    void everyPageAndHeadingThatTheLastReleaseNamesExistsOrIsInTheChangelog() {
        String changelog = Repository.read(Repository.ROOT.resolve("CHANGELOG.md"));
        assertThat(RELEASED.lines())
                .allMatch(place ->
                        leadsSomewhere(new Page(INDEX, ""), place) || changelog.contains("`docs/" + place + "`"));
    }

    @Test
    void everyLinkLeadsToAPageAndASection() {
        assertThat(missing(Page::links, ManualTest::leadsSomewhere)).isEmpty();
    }

    @Test
    void everyPageThatAMessageOrAnAlertNamesExists() {
        Page root = page("");
        List<String> links = Repository.modules().stream()
                .flatMap(module -> Stream.of(module.resolve("src/main"), module.resolve("monitoring")))
                .flatMap(directory -> Stream.of(".java", ".conf", ".yml")
                        .flatMap(suffix -> Repository.filesUnder(directory, suffix).stream()))
                .flatMap(file -> PAGE_PATH.matcher(Repository.read(file)).results())
                .map(MatchResult::group)
                .distinct()
                .toList();
        assertThat(links).contains("docs/recovery.md").allMatch(link -> leadsSomewhere(root, link));
    }

    @Test
    void everyFileExists() {
        assertThat(missing(codesLike(FILE), EXISTING::isFile)).isEmpty();
    }

    @Test
    void everyClassAndMemberExists() {
        assertThat(unknownCode(PAGES)).isEmpty();
    }

    @Test
    void everyPackageExists() {
        assertThat(unknownPackages(PAGES)).isEmpty();
    }

    @Test
    void aStaleClassOrMemberOnAPageIsReported() {
        Page page = page("""
            `RaftNode`, `io.balsa.RaftNode`, `api.StateMachine#apply`, `Duration.ofMillis(1)`, `AppendEntries`, `Mine.size()`
            `core.RaftNode`, `io.balsa.internal.core.RaftNode`, `RaftNode.Builder.leader()`, `Whoever`, `Mine.length()`
            ```java
            record Mine(int size) {}
            ```
            """);
        assertThat(unknownCode(List.of(page)))
                .containsExactly(
                        "a.md: core.RaftNode",
                        "a.md: io.balsa.internal.core.RaftNode",
                        "a.md: RaftNode.Builder.leader",
                        "a.md: Whoever",
                        "a.md: Mine.length");
    }

    @Test
    void aStalePackageOnAPageIsReported() {
        Page page = page("""
            `io.balsa.api`, `internal.runtime`, `io.balsa.runtime`, `internal.api`

            | package | job |
            |---|---|
            | `spi`, `ports` | `other` |
            """);
        assertThat(unknownPackages(List.of(page)))
                .containsExactly("a.md: io.balsa.runtime", "a.md: internal.api", "a.md: ports");
    }

    @Test
    void everyConfigurationKeyExists() {
        assertThat(missing(codesLike(KEY), (page, name) -> FILE.matcher(name).matches() || EXISTING.isKey(name)))
                .isEmpty();
    }

    /** Users paste such a line at the top level of a file. */
    @Test
    void everySettingWithAValueHasItsWholeKey() {
        Function<Page, Stream<String>> assigned = page -> page.codes()
                .filter(code -> code.matches("[a-z.-]+ \\+?= .*") && !code.startsWith("balsa."))
                .map(code -> code.substring(0, code.indexOf(' ')));
        List<Page> pages = PAGES.stream()
                .filter(page -> !page.file().endsWith("CHANGELOG.md"))
                .toList();
        assertThat(missing(pages, assigned, (page, name) -> !EXISTING.isKey(name)))
                .isEmpty();
    }

    @Test
    void everyCommandAndOptionExists() {
        assertThat(missing(Page::commands, (page, command) -> EXISTING.isCommand(command)))
                .isEmpty();
    }

    @Test
    void theIndexesListEveryPageOnce() {
        List<Path> indexes = List.of(INDEX, Repository.ROOT.resolve("architecture/README.md"));
        assertThat(indexes.stream().flatMap(ManualTest::listedIn).filter(file -> !indexes.contains(file)))
                .as("pages in the two indexes, from which the site takes its navigation")
                .containsExactlyInAnyOrderElementsOf(PAGES.stream()
                        .map(Page::file)
                        .filter(file -> !indexes.contains(file) && !file.equals(Repository.ROOT.resolve("README.md")))
                        .toList());
    }

    private static Stream<Path> listedIn(Path index) {
        // The reading orders before the first section repeat pages, and link to the README.
        String text = Repository.read(index);
        return new Page(index, text.substring(text.indexOf("\n## ")))
                .links()
                .map(link -> index.resolveSibling(link).normalize());
    }

    private static Page page(String text) {
        return new Page(Repository.ROOT.resolve("a.md"), text);
    }

    private static List<String> unknownCode(List<Page> pages) {
        return missing(
                pages,
                codesLike(CODE),
                (page, name) -> NOT_JAVA.contains(name)
                        || EXISTING.isCode(page, name.replace('#', '.'))
                        || (name.matches(".*\\.(java|tla|cfg)") && EXISTING.isFile(page, name)));
    }

    private static List<String> unknownPackages(List<Page> pages) {
        return missing(
                pages,
                page -> Stream.concat(codesLike(PACKAGE).apply(page), page.listedPackages()),
                (page, name) -> EXISTING.isPackage(name));
    }

    private static Function<Page, Stream<String>> codesLike(Pattern pattern) {
        return page -> page.codes()
                .map(code -> code.replaceFirst("( = |\\().*", ""))
                .filter(code -> pattern.matcher(code).matches());
    }

    private static List<String> missing(Function<Page, Stream<String>> names, BiPredicate<Page, String> exists) {
        return missing(PAGES, names, exists);
    }

    private static List<String> missing(
            List<Page> pages, Function<Page, Stream<String>> names, BiPredicate<Page, String> exists) {
        return pages.stream()
                .flatMap(page -> names.apply(page)
                        .distinct()
                        .filter(name -> !exists.test(page, name))
                        .map(name -> page + ": " + name))
                .toList();
    }

    private static boolean leadsSomewhere(Page from, String link) {
        String[] parts = link.split("#", 2);
        Path file = parts[0].isEmpty()
                ? from.file()
                : from.file().resolveSibling(parts[0]).normalize();
        return Files.exists(file) && (parts.length == 1 || new Page(file, Repository.read(file)).hasSection(parts[1]));
    }
}
