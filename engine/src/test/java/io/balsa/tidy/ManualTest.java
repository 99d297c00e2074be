package io.balsa.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the pages of the manual link to and name in backticks exists. */
class ManualTest {
    private static final List<Page> PAGES = Page.all();
    private static final Existing EXISTING = new Existing();

    private static final Pattern FILE =
            Pattern.compile("(docs|engine|journal|transport-aeron|simulator|redis|server|benchmarks)/[\\w./-]+"
                    + "|[a-z][\\w./-]*\\.(md|conf|xml|args|java|tla)");
    private static final Pattern CODE = Pattern.compile("[A-Z][A-Z0-9]*[a-z]\\w*(\\.\\w+)?");
    private static final Pattern KEY =
            Pattern.compile("(balsa|cluster|raft|limits|loop|journal|transport|driver|udp|links|server)(\\.[a-z-]+)+");

    @Test
    void everyLinkLeadsToAPageAndASection() {
        assertThat(missing(Page::links, ManualTest::leadsSomewhere)).isEmpty();
    }

    @Test
    void everyFileExists() {
        assertThat(missing(codesLike(FILE), EXISTING::isFile)).isEmpty();
    }

    @Test
    void everyClassAndMemberExists() {
        assertThat(missing(codesLike(CODE), (page, name) -> EXISTING.isCode(name)))
                .isEmpty();
    }

    @Test
    void everyConfigurationKeyExists() {
        assertThat(missing(codesLike(KEY), (page, name) -> FILE.matcher(name).matches() || EXISTING.isKey(name)))
                .isEmpty();
    }

    @Test
    void everyCommandAndOptionExists() {
        assertThat(missing(Page::commands, (page, command) -> EXISTING.isCommand(command)))
                .isEmpty();
    }

    @Test
    void theReadmeLeadsToEveryPage() {
        List<Path> linked = PAGES.getFirst()
                .links()
                .map(link -> Repository.ROOT.resolve(link.replaceFirst("#.*", "")))
                .toList();
        assertThat(PAGES.stream().skip(1).map(Page::file)).isSubsetOf(linked);
    }

    private static Function<Page, Stream<String>> codesLike(Pattern pattern) {
        return page -> page.codes()
                .map(code -> code.replaceFirst("( = |\\().*", ""))
                .filter(code -> pattern.matcher(code).matches());
    }

    private static List<String> missing(Function<Page, Stream<String>> names, BiPredicate<Page, String> exists) {
        return PAGES.stream()
                .flatMap(page -> names.apply(page)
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
