package io.balsa.tidy;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Imports run one way inside the engine, and the core is a function of events. */
class ArchitectureTest {
    private static final JavaClasses ENGINE =
            new ClassFileImporter(List.of(new ImportOption.DoNotIncludeTests())).importPackages("io.balsa");

    @ParameterizedTest(name = "{0} imports only: {1}")
    @CsvSource({
        "api, ''",
        "codec, ''",
        "config, api",
        "spi, api codec",
        "incarnation, spi",
        "membership, api codec spi",
        "frame, api codec spi incarnation membership",
        "core, api codec config spi incarnation frame jvm membership",
        "offline, api codec config spi incarnation membership",
        "metrics, api",
        "jvm, config",
        "loop, api config spi jvm",
        "presence, api codec spi frame core membership",
        "message, api jvm",
        "internal.client, api codec config spi incarnation frame jvm loop membership message",
        "node, api jvm internal.client",
        "internal.statemachine, api codec config spi frame jvm loop message node",
        "snapshot, api codec config spi frame core jvm loop presence metrics internal.statemachine",
        "listener, api spi metrics",
        "internal.request, api codec config spi frame core jvm loop presence metrics membership message node"
                + " internal.client internal.statemachine",
        "internal.runtime, api codec config spi incarnation frame core jvm loop presence snapshot listener metrics"
                + " message node internal"
    })
    void importsRunOneWay(String name, String allowed) {
        String[] packages =
                ("io.balsa." + name + ".. " + packages(allowed)).trim().split(" ");
        classes()
                .that()
                .resideInAPackage("io.balsa." + name + "..")
                .should()
                .onlyDependOnClassesThat(resideOutsideOfPackage("io.balsa..").or(resideInAnyPackage(packages)))
                .allowEmptyShould(true)
                .check(ENGINE);
    }

    @Test
    void coreOwnsNoThreadClockSocketFileLoggerOrRandomSource() {
        noClasses()
                .that()
                .resideInAPackage("io.balsa.core..")
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                        "java.io..",
                        "java.nio.file..",
                        "java.nio.channels..",
                        "java.net..",
                        "java.time..",
                        "java.util.concurrent..",
                        "java.util.logging..",
                        "java.util.random.."))
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Thread.class, System.Logger.class, Random.class)
                .allowEmptyShould(true)
                .check(ENGINE);
    }

    /** Who does not export by Micrometer need not have it. */
    @Test
    void onePackageSeesMicrometer() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.balsa.micrometer..")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.micrometer..", "io.balsa.micrometer.."))
                .check(ENGINE);
    }

    @Test
    void anEmbedderStartsFromTwoClasses() {
        assertThat(ENGINE.stream()
                        .filter(type -> type.getPackageName().equals("io.balsa") && type.isTopLevelClass())
                        .map(JavaClass::getSimpleName))
                .containsExactlyInAnyOrder("RaftNode", "RaftClient", "package-info");
    }

    private static String packages(String names) {
        return names.isEmpty() ? "" : "io.balsa." + names.replace(" ", ".. io.balsa.") + "..";
    }
}
