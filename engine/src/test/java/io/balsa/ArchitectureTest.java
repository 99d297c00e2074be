package io.balsa;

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

    private static final String ALLOWED_IMPORTS = """
        api, ''
        codec, ''
        config, api
        spi, api codec
        internal.platform, config spi spi
        internal.cli, spi internal.platform
        internal.security, api config spi
        internal.warmup, api config spi internal.platform internal.security
        internal.host.journal, api codec spi
        internal.eventloop, api config spi internal.platform
        internal.stored, spi
        internal.membership, api codec config spi internal.stored
        internal.wire, api codec spi internal.stored internal.membership
        internal.core, api codec config spi internal.platform internal.membership internal.wire
        metrics, api
        internal.peer, api codec spi internal.core internal.membership internal.wire
        internal.client.feed, api codec spi internal.platform internal.eventloop internal.membership internal.wire
        internal.client, api codec config spi internal.platform internal.eventloop internal.membership internal.wire
        node, api internal.platform internal.client
        internal.statemachine, api codec config spi node internal.platform internal.eventloop internal.wire \
        internal.stored internal.membership internal.client
        internal.snapshot, api codec config spi internal.core metrics internal.platform internal.eventloop internal.wire \
        internal.peer internal.statemachine
        internal.restore, api codec spi node internal.platform internal.eventloop internal.membership internal.wire \
        internal.stored internal.statemachine
        internal.repair, api codec config spi internal.core node internal.eventloop internal.membership internal.wire internal.peer
        internal.request, api codec config spi internal.core metrics node internal.platform internal.eventloop \
        internal.membership internal.wire internal.peer internal.client internal.statemachine internal.security
        internal.feed, api codec config spi internal.core internal.platform internal.eventloop internal.membership \
        internal.wire internal.peer internal.client internal.statemachine internal.request
        internal.divergence, api codec config spi internal.core metrics node internal.platform internal.eventloop \
        internal.membership internal.wire internal.peer internal.statemachine internal.request
        internal.runtime, api codec config spi internal.core metrics node internal
        internal.replay, api codec config spi node internal.platform internal.eventloop internal.wire internal.client.feed \
        internal.statemachine internal.divergence internal.host.journal internal.host.catalogue internal.restore internal.security
        internal.host, api codec config spi internal.core metrics node internal
        """;

    @ParameterizedTest(name = "{0} imports only: {1}")
    @CsvSource(textBlock = ALLOWED_IMPORTS)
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
                .resideInAPackage("io.balsa.internal.core..")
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
    void anEmbedderStartsFromANodeAHostOrTheirClients() {
        assertThat(ENGINE.stream()
                        .filter(type -> type.getPackageName().equals("io.balsa") && type.isTopLevelClass())
                        .map(JavaClass::getSimpleName))
                .containsExactlyInAnyOrder(
                        "RaftNode",
                        "RaftHost",
                        "RaftHostClient",
                        "RaftClient",
                        "Replay",
                        "WarmUp",
                        "WarmUpParticipants",
                        "package-info");
    }

    private static String packages(String names) {
        return names.isEmpty() ? "" : "io.balsa." + names.replace(" ", ".. io.balsa.") + "..";
    }
}
