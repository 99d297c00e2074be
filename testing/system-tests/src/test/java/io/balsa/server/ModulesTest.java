package io.balsa.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports between modules run one way. */
class ModulesTest {
    private static final ImportOption NO_TEST_JARS = location -> !location.contains("-tests.jar");
    /** {@code TestNodes} puts copies of all classes on the class path, including those of tests. */
    private static final ImportOption NO_COPIES = location -> !location.contains("/node-classes/");

    /** The benchmarks, the examples and the visualizer may use every module and library. */
    private static final ImportOption NO_TOOLS =
            location -> !location.matches(Pattern.compile(".*io/balsa/(benchmarks|examples|visualizer)/.*"));

    private static final JavaClasses ALL = new ClassFileImporter(
                    List.of(new ImportOption.DoNotIncludeTests(), NO_TEST_JARS, NO_COPIES, NO_TOOLS))
            .importPackages("io.balsa");

    @ParameterizedTest
    @ValueSource(strings = {"io.balsa.journal..", "io.balsa.transport.."})
    void adaptersSeeOnlyThePorts(String adapter) {
        classes()
                .that()
                .resideInAPackage(adapter)
                .should()
                .onlyDependOnClassesThat(resideOutsideOfPackage("io.balsa..")
                        .or(resideInAnyPackage(
                                adapter,
                                "io.balsa.api..",
                                "io.balsa.spi..",
                                "io.balsa.codec..",
                                "io.balsa.config..",
                                "io.balsa.internal.warmup.provider..",
                                "io.balsa.internal.security..")))
                .allowEmptyShould(true)
                .check(ALL);
    }

    @ParameterizedTest(name = "only {0} sees {1}")
    @CsvSource({
        "io.balsa.journal.., net.openhft..",
        "io.balsa.transport.., io.aeron..",
        "io.balsa.jdbc.., java.sql..",
        "io.balsa.jdbc.., io.balsa.jdbc..",
        "io.balsa.server.., org.slf4j..",
        "io.balsa.cli.., org.bouncycastle..",
        "io.balsa.redis.script.., org.luaj.."
    })
    void oneModuleSeesEachLibrary(String module, String library) {
        noClasses()
                .that()
                .resideOutsideOfPackage(module)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .allowEmptyShould(true)
                .check(ALL);
    }

    @Test
    void theExporterNeedsOnlyTheEngineAndTheJdk() {
        classes()
                .that()
                .resideInAPackage("io.balsa.jdbc..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "java..",
                        "javax.sql",
                        "org.jspecify..",
                        "io.balsa",
                        "io.balsa.jdbc",
                        "io.balsa.api",
                        "io.balsa.spi",
                        "io.balsa.internal.."))
                .check(ALL);
    }

    @Test
    void redisSeesOnlyTheEngine() {
        noClasses()
                .that()
                .resideInAPackage("io.balsa.redis..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.balsa.journal..",
                        "io.balsa.transport..",
                        "io.balsa.simulator..",
                        "io.balsa.cli..",
                        "io.balsa.server..")
                .check(ALL);
    }

    @Test
    void theBenchmarksNeedNoRedisExample() throws IOException {
        Path pom = Path.of(System.getProperty("repository.root"), "benchmarks", "pom.xml");
        assertThat(Files.readString(pom)).doesNotContain("balsa-redis");
    }

    @Test
    void engineSeesNoOtherModule() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.balsa.journal..",
                        "io.balsa.transport..",
                        "io.balsa.simulator..",
                        "io.balsa.cli..",
                        "io.balsa.redis..",
                        "io.balsa.server..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.balsa.journal..",
                        "io.balsa.transport..",
                        "io.balsa.simulator..",
                        "io.balsa.cli..",
                        "io.balsa.redis..",
                        "io.balsa.server..")
                .allowEmptyShould(true)
                .check(ALL);
    }
}
