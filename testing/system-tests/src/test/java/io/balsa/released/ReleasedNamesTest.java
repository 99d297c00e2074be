package io.balsa.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The list shows every change to what was released: classes, members, configuration keys, commands, options, metrics, and the fields of messages and records.
 * {@code -Dbalsa.rewrite=true} adds what is new, except top-level types, which are added by hand. It marks what is gone, and then the changelog must name that.
 */
class ReleasedNamesTest {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final Path LIST = ROOT.resolve("docs/released-names.txt");
    private static final String REWRITE =
            "mvn verify -pl :balsa-system-tests -am -Dtest=ReleasedNamesTest -Dsurefire.failIfNoSpecifiedTests=false"
                    + " -Dbalsa.rewrite=true";

    private static final String MARK = "@hidden Internal, not part of the API.";
    private static final int MAX_ENGINE_TYPES = 72;

    /** Every name that exists. */
    private static final Set<String> PRESENT = new TreeSet<>();
    /** The names that belong in the list: all but those marked as internal. */
    private static final Set<String> PUBLISHED = new TreeSet<>();

    /** The names in the list that are not marked as removed. */
    private static Set<String> released;

    private static final List<Removal> REMOVALS = new ArrayList<>();
    private static String changelog;
    private static ApiSources sources;
    private static PublicClasses classes;

    @BeforeAll
    static void readBoth(@TempDir Path folder) throws Exception {
        changelog = Files.readString(ROOT.resolve("CHANGELOG.md"));
        released = new TreeSet<>();
        for (String line : Files.readAllLines(LIST)) {
            Removal.parse(line).ifPresentOrElse(REMOVALS::add, () -> released.add(line));
        }
        sources = new ApiSources(ROOT);
        classes = new PublicClasses(
                sources,
                released.stream()
                        .filter(line -> line.matches("class [^ ]+"))
                        .map(line -> line.substring("class ".length()))
                        .toList());
        CommandLines.all().forEach(command -> PRESENT.add("command " + command));
        addKeys(
                ConfigFactory.parseResources("reference.conf", ConfigParseOptions.defaults())
                        .root(),
                "");
        WireFields.of(ROOT.resolve("engine/src/main/sbe/balsa.xml")).forEach(field -> PRESENT.add("wire " + field));
        PRESENT.addAll(ExportedMetrics.read(folder, released));
        PUBLISHED.addAll(PRESENT);
        classes.api().forEach(name -> PUBLISHED.add("class " + name));
        classes.names().forEach(name -> PRESENT.add("class " + name));
        if (Boolean.getBoolean("balsa.rewrite")) {
            rewrite();
        }
    }

    private static void rewrite() throws IOException {
        String release = changelog
                .lines()
                .filter(line -> line.startsWith("## "))
                .findFirst()
                .orElseThrow()
                .substring("## ".length());
        without(released, PRESENT).forEach(name -> REMOVALS.add(new Removal(name, release)));
        REMOVALS.removeIf(removal -> PUBLISHED.contains(removal.name()));
        released.retainAll(PRESENT);
        released.addAll(PUBLISHED);
        Files.write(
                LIST,
                Stream.concat(released.stream(), REMOVALS.stream().map(Removal::line))
                        .sorted()
                        .toList());
    }

    private static void addKeys(ConfigObject section, String path) {
        section.forEach((name, value) -> {
            if (value instanceof ConfigObject inner) {
                addKeys(inner, path + name + ".");
            } else if (path.startsWith("balsa.")) {
                PRESENT.add("key " + path + name);
            }
        });
    }

    @Test
    void whatIsGoneIsMarkedAsRemoved() {
        assertThat(without(released, PRESENT))
                .as(
                        "released names that are gone. Restore each that the last release's manual, its nodes or stored"
                                + " data need (see docs/reference/compatibility.md). To mark the others as removed: %s",
                        REWRITE)
                .isEmpty();
    }

    @Test
    void theChangelogHasAStepForEachRemoval() {
        assertThat(REMOVALS.stream()
                        .filter(removal -> !removal.hasStepIn(changelog))
                        .map(removal -> removal.subject() + " in " + removal.release())
                        .distinct())
                .as(
                        "removed names that CHANGELOG.md lacks under \"%s\"; say there what to use instead",
                        Removal.HEADING)
                .isEmpty();
    }

    @Test
    void releasedTypesDemandNothingNew() {
        assertThat(classes.demands())
                .as("new abstract methods in types that users implement already; give each a default implementation")
                .allMatch(name -> released.contains("class " + name)
                        || !released.contains("class " + PublicClasses.typeOf(name)));
    }

    @Test
    void everyPublicTypeOfTheApiPackagesIsListedOrInternal() {
        assertThat(without(
                        classes.documented().stream()
                                .map(type -> "class " + type.getName())
                                .toList(),
                        released))
                .as(
                        "public types in a package of the API. If a type is not for users, make it package-private,"
                            + " move it to an internal package, or put \"%s\" in its Javadoc. To release it, add its"
                            + " line to %s and run: %s",
                        MARK, ROOT.relativize(LIST), REWRITE)
                .isEmpty();
    }

    @Test
    void everyReleasedTypeIsDocumentedOrInternal() {
        assertThat(classes.unmarked())
                .as(
                        "released types without a Javadoc page; add them to sourceFileIncludes in pom.xml, or put"
                                + " \"%s\" in their Javadoc",
                        MARK)
                .isEmpty();
    }

    @Test
    void typesWithinAnInternalTypeAreMarkedToo() {
        assertThat(classes.strayPages())
                .as("types that Javadoc shows unless their own comment has \"%s\"", MARK)
                .isEmpty();
    }

    @Test
    void theJavadocOfTheEngineStaysSmall() {
        assertThat(classes.documented().stream().filter(sources::isOfEngine).map(Class::getName))
                .as("top-level types in the Javadoc of the engine; an embedder must use or implement each")
                .contains("io.balsa.RaftNode", "io.balsa.api.StateMachine", "io.balsa.spi.Journal")
                .noneMatch(name -> name.matches("io\\.balsa\\.(internal|codec)\\..*"))
                .hasSizeLessThanOrEqualTo(MAX_ENGINE_TYPES);
    }

    @Test
    void theApiExposesNoInternalType() {
        assertThat(classes.leaks())
                .as(
                        "members of the API that take, return or throw an internal type; release the type, or put"
                                + " \"%s\" in the member's Javadoc",
                        MARK)
                .isEmpty();
    }

    @Test
    void whatIsNewIsInTheList() {
        assertThat(without(PUBLISHED, released))
                .as("names that %s does not protect yet; to add them: %s", ROOT.relativize(LIST), REWRITE)
                .isEmpty();
    }

    private static Collection<String> without(Collection<String> names, Set<String> others) {
        return names.stream().filter(name -> !others.contains(name)).toList();
    }
}
