package io.balsa.simulator.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The specification is safe within its bounds, and is not when a rule is broken. The first line of each file says what to see. */
class ModelCheck {
    private static final Pattern STATES = Pattern.compile("\\* Expected: (\\d+) distinct states");
    private static final Pattern VIOLATED = Pattern.compile("\\* Expected: (\\w+) is violated");

    @TempDir
    private Path scratch;

    @ParameterizedTest
    @MethodSource("models")
    void modelIsSafe(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaModel", configuration);
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void mutantIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaModel", configuration);
    }

    /** Whatever Balsa does, BalsaUnpaced can follow. */
    @ParameterizedTest
    @MethodSource("refinements")
    void everyStepIsFollowed(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaRefines", configuration);
    }

    @ParameterizedTest
    @MethodSource("refinementMutants")
    void stepThatBreaksARuleIsNotFollowed(Path configuration) throws IOException, InterruptedException {
        check(
                "BalsaRefines",
                configuration,
                verdict -> assertThat(verdict.isStuck()).as(verdict.output()).isTrue());
    }

    @ParameterizedTest
    @MethodSource("changes")
    void changeIsSafe(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaMembers", configuration);
    }

    @ParameterizedTest
    @MethodSource("changeMutants")
    void changeThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaMembers", configuration);
    }

    @ParameterizedTest
    @MethodSource("readmissions")
    void readmissionIsSafe(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaLives", configuration);
    }

    @ParameterizedTest
    @MethodSource("readmissionMutants")
    void readmissionThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaLives", configuration);
    }

    @ParameterizedTest
    @MethodSource("histories")
    void historiesStayApart(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaHistories", configuration);
    }

    @ParameterizedTest
    @MethodSource("historyMutants")
    void historyThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaHistories", configuration);
    }

    @ParameterizedTest
    @MethodSource("batches")
    void batchTakesEffectOnce(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaBatches", configuration);
    }

    @ParameterizedTest
    @MethodSource("batchMutants")
    void batchThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaBatches", configuration);
    }

    @ParameterizedTest
    @MethodSource("orders")
    void commandsKeepTheirOrder(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaOrder", configuration);
    }

    @ParameterizedTest
    @MethodSource("orderMutants")
    void orderThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaOrder", configuration);
    }

    @ParameterizedTest
    @MethodSource("timelines")
    void historiesAreComparedRightly(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaTimelines", configuration);
    }

    @ParameterizedTest
    @MethodSource("timelineMutants")
    void comparisonThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaTimelines", configuration);
    }

    @ParameterizedTest
    @MethodSource("repairs")
    void repairIsSafe(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaRepair", configuration);
    }

    @ParameterizedTest
    @MethodSource("repairMutants")
    void repairThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaRepair", configuration);
    }

    @ParameterizedTest
    @MethodSource("promotions")
    void promotionIsSafe(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaPromotion", configuration);
    }

    @ParameterizedTest
    @MethodSource("promotionMutants")
    void promotionThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaPromotion", configuration);
    }

    @ParameterizedTest
    @MethodSource("expiries")
    void expiryIsSafe(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaExpiry", configuration);
    }

    @ParameterizedTest
    @MethodSource("expiryMutants")
    void expiryThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaExpiry", configuration);
    }

    @ParameterizedTest
    @MethodSource("erasures")
    void erasureIsSafe(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaErasure", configuration);
    }

    @ParameterizedTest
    @MethodSource("erasureMutants")
    void erasureThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaErasure", configuration);
    }

    @ParameterizedTest
    @MethodSource("hostRepairs")
    void hostRepairIsSafe(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaHostRepair", configuration);
    }

    @ParameterizedTest
    @MethodSource("hostRepairMutants")
    void hostRepairThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaHostRepair", configuration);
    }

    @ParameterizedTest
    @MethodSource("copies")
    void copiesOutvoteNoRightReplica(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaCopies", configuration);
    }

    @ParameterizedTest
    @MethodSource("copyMutants")
    void copyThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaCopies", configuration);
    }

    @ParameterizedTest
    @MethodSource("decisions")
    void chosenStateSurvives(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaDecisions", configuration);
    }

    @ParameterizedTest
    @MethodSource("decisionMutants")
    void decisionThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaDecisions", configuration);
    }

    @ParameterizedTest
    @MethodSource("schemas")
    void commandHasOneFate(Path configuration) throws IOException, InterruptedException {
        requireSafe("BalsaSchemas", configuration);
    }

    @ParameterizedTest
    @MethodSource("schemaMutants")
    void schemaThatBreaksARuleIsCaught(Path configuration) throws IOException, InterruptedException {
        requireCaught("BalsaSchemas", configuration);
    }

    static List<Path> schemas() throws IOException {
        return configurations("schemas");
    }

    static List<Path> schemaMutants() throws IOException {
        return configurations("schema-mutants");
    }

    static List<Path> copies() throws IOException {
        return configurations("copies");
    }

    static List<Path> copyMutants() throws IOException {
        return configurations("copy-mutants");
    }

    static List<Path> decisions() throws IOException {
        return configurations("decisions");
    }

    static List<Path> decisionMutants() throws IOException {
        return configurations("decision-mutants");
    }

    static List<Path> timelines() throws IOException {
        return configurations("timelines");
    }

    static List<Path> timelineMutants() throws IOException {
        return configurations("timeline-mutants");
    }

    static List<Path> repairs() throws IOException {
        return configurations("repairs");
    }

    static List<Path> promotions() throws IOException {
        return configurations("promotions");
    }

    static List<Path> promotionMutants() throws IOException {
        return configurations("promotion-mutants");
    }

    static List<Path> expiries() throws IOException {
        return configurations("expiries");
    }

    static List<Path> expiryMutants() throws IOException {
        return configurations("expiry-mutants");
    }

    static List<Path> erasures() throws IOException {
        return configurations("erasures");
    }

    static List<Path> erasureMutants() throws IOException {
        return configurations("erasure-mutants");
    }

    static List<Path> hostRepairs() throws IOException {
        return configurations("host-repairs");
    }

    static List<Path> hostRepairMutants() throws IOException {
        return configurations("host-repair-mutants");
    }

    static List<Path> repairMutants() throws IOException {
        return configurations("repair-mutants");
    }

    static List<Path> orders() throws IOException {
        return configurations("orders");
    }

    static List<Path> orderMutants() throws IOException {
        return configurations("order-mutants");
    }

    static List<Path> batches() throws IOException {
        return configurations("batches");
    }

    static List<Path> batchMutants() throws IOException {
        return configurations("batch-mutants");
    }

    static List<Path> histories() throws IOException {
        return configurations("histories");
    }

    static List<Path> historyMutants() throws IOException {
        return configurations("history-mutants");
    }

    static List<Path> readmissions() throws IOException {
        return configurations("lives");
    }

    static List<Path> readmissionMutants() throws IOException {
        return configurations("life-mutants");
    }

    static List<Path> changes() throws IOException {
        return configurations("members");
    }

    static List<Path> changeMutants() throws IOException {
        return configurations("member-mutants");
    }

    static List<Path> refinements() throws IOException {
        return configurations("refinements");
    }

    static List<Path> refinementMutants() throws IOException {
        return configurations("refinement-mutants");
    }

    static List<Path> models() throws IOException {
        return configurations("models");
    }

    static List<Path> mutants() throws IOException {
        return configurations("mutants");
    }

    private static List<Path> configurations(String directory) throws IOException {
        try (Stream<Path> files = Files.list(Tlc.SPEC.resolve(directory))) {
            return files.sorted().toList();
        }
    }

    private static String expected(Pattern pattern, Path configuration) throws IOException {
        Matcher expected = pattern.matcher(Files.readString(configuration));
        assertThat(expected.find()).as("what %s expects", configuration).isTrue();
        return expected.group(1);
    }

    /** The number of states guards against a model that is safe because bounds or constants leave nothing to look at. */
    private void requireSafe(String module, Path configuration) throws IOException, InterruptedException {
        long states = Long.parseLong(expected(STATES, configuration));
        check(module, configuration, verdict -> {
            assertThat(verdict.isClean()).as(verdict.output()).isTrue();
            assertThat(verdict.distinctStates()).isEqualTo(states);
        });
    }

    private void requireCaught(String module, Path configuration) throws IOException, InterruptedException {
        String invariant = expected(VIOLATED, configuration);
        check(
                module,
                configuration,
                verdict -> assertThat(verdict.violated()).as(verdict.output()).isEqualTo(invariant));
    }

    private void check(String module, Path configuration, Consumer<Tlc.Verdict> requirement)
            throws IOException, InterruptedException {
        PassedModels passed = PassedModels.ofProperties();
        assumeFalse(passed.contains(module, configuration), "its files have not changed since it passed");
        requirement.accept(new Tlc(scratch).check(module, configuration, Tlc.SPEC));
        passed.add(module, configuration);
    }
}
