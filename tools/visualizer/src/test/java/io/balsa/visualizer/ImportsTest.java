package io.balsa.visualizer;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The page asks for the rest of a run by event number, so two recordings of one run must be identical. */
class ImportsTest {
    private static final JavaClasses VISUALIZER =
            new ClassFileImporter(List.of(new ImportOption.DoNotIncludeTests())).importPackages("io.balsa.visualizer");

    @Test
    void recordingsAreDeterministic() {
        noClasses()
                .that()
                .resideInAPackage("io.balsa.visualizer.recording")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.util.random..", "java.util.concurrent..")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "identityHashCode", Object.class)
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Thread.class, Random.class, HashMap.class, HashSet.class)
                .check(VISUALIZER);
    }

    @Test
    void framesAreReadThroughTheSimulator() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.balsa.codec")
                .check(VISUALIZER);
    }
}
