package io.balsa.simulator;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.balsa.Replay;
import io.balsa.journal.snapshot.BundleFormat;
import io.balsa.journal.snapshot.BundledSnapshots;
import io.balsa.journal.snapshot.GroupSnapshots;
import io.balsa.journal.snapshot.SmallSnapshot;
import io.balsa.journal.snapshot.SnapshotSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** The simulator drives the engine and the record log, and nothing of it depends on threads, real time or real files. */
class ImportsTest {
    private static final JavaClasses SIMULATOR =
            new ClassFileImporter(List.of(new ImportOption.DoNotIncludeTests())).importPackages("io.balsa.simulator");

    @Test
    void itSeesNoRealDiskNorNetwork() {
        classes()
                .that()
                .resideInAPackage("io.balsa.simulator..")
                .should()
                .onlyDependOnClassesThat(resideOutsideOfPackage("io.balsa..")
                        .or(resideInAnyPackage(
                                "io.balsa.simulator..",
                                "io.balsa.api",
                                "io.balsa.codec",
                                "io.balsa.spi",
                                "io.balsa.config",
                                "io.balsa.node",
                                "io.balsa.internal..",
                                "io.balsa.journal"))
                        // Both read whatever source they are given.
                        .or(belongToAnyOf(Replay.class, SnapshotSource.class))
                        // These bundle snapshots in whatever store they are given.
                        .or(belongToAnyOf(
                                BundledSnapshots.class, BundleFormat.class, GroupSnapshots.class, SmallSnapshot.class)))
                .check(SIMULATOR);
    }

    @Test
    void theMachineKnowsNothingOfWhatIsBuiltOnIt() {
        noClasses()
                .that()
                .resideInAnyPackage("io.balsa.simulator.machine", "io.balsa.simulator.trace")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.balsa.simulator")
                .check(SIMULATOR);
    }

    @Test
    void onlyThePackageFrameKnowsHowAFrameIsLaidOut() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.balsa.simulator.frame")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.balsa.codec")
                .check(SIMULATOR);
    }

    @Test
    void noPackagesImportEachOtherInACircle() {
        slices().matching("io.balsa.(**)").should().beFreeOfCycles().check(SIMULATOR);
    }

    @Test
    void chanceAndTimeAreItsOwn() {
        // The commands run simulations on threads; the judges of histories come after them. An executor says only what
        // is to run, and a future of the engine is completed by the only thread.
        noClasses()
                .that()
                .resideOutsideOfPackages("io.balsa.simulator.cli", "io.balsa.simulator.history")
                .should()
                .dependOnClassesThat(resideInAnyPackage("java.util.random..", "java.util.concurrent..")
                        .and(not(type(Executor.class)))
                        .and(not(type(CompletableFuture.class))))
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "identityHashCode", Object.class)
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Thread.class, java.util.Random.class, java.util.HashMap.class, java.util.HashSet.class)
                .check(SIMULATOR);
    }
}
