package io.balsa.simulator.mutant;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;

/** Reports which checker detects which mutant in which seed, and renews the seeds and recorded plans that are stale. */
public final class MutantTable {
    /** Where {@code ./balsa mutants} writes it. */
    public static final Path FILE = Mutant.ROOT.resolve("target/mutants.md");

    private static final String HEAD = """
        # Mutants

        Deliberate mistakes in the engine and the journal, and who in the simulator notices each; see `docs/mutants.md`.

        - *Runs*: drawn from seeds, of nodes or of hosts, or a plan that the mutant's file gives.
        - *Noticed by*: which of the checkers that its file names noticed it. Names with capitals are checkers; other words say what did not come about in time.
        - *Seed*: of the run in which it did.
        - *Alone*: who noticed when nobody else looked, each with its own seed.

        | mutant | what it breaks | runs | noticed by | seed | alone |
        |---|---|---|---|---|---|
        """;

    private static final String NOBODY = "NOBODY";

    private MutantTable() {}

    /**
     * The mutants of the checkout that have one of these names or, for what is no whole name, contain it; all for none.
     *
     * @throws IllegalArgumentException for a part that no name has; the message says where to find the names
     */
    public static List<Mutant> select(String... parts) {
        List<Mutant> all = Mutant.all();
        Set<Mutant> wanted = new HashSet<>();
        for (String part : parts) {
            boolean isWhole = all.stream().anyMatch(mutant -> mutant.name().equals(part));
            List<Mutant> matching = all.stream()
                    .filter(mutant ->
                            isWhole ? mutant.name().equals(part) : mutant.name().contains(part))
                    .toList();
            if (matching.isEmpty()) {
                throw new IllegalArgumentException("no mutant has '" + part + "' in its name; to see the names: ls "
                        + Mutant.ROOT.relativize(Mutant.DIRECTORY));
            }
            wanted.addAll(matching);
        }
        return parts.length == 0 ? all : all.stream().filter(wanted::contains).toList();
    }

    /**
     * Hunts mutants, a line each hunt, rewrites their files where those are stale, and writes the table.
     *
     * @param table where it goes
     * @return how many were not detected by the checkers that they name
     */
    public static int hunt(PrintStream out, Path table, List<Mutant> mutants) throws IOException {
        return hunt(out, table, mutants, Mutant.MOST_SEEDS);
    }

    static int hunt(PrintStream out, Path table, List<Mutant> mutants, int mostSeeds) throws IOException {
        StringBuilder rows = new StringBuilder(HEAD);
        int alive = 0;
        for (Mutant mutant : mutants) {
            MutantHunt hunt = new MutantHunt(mutant, mostSeeds);
            List<MutantHunt.Outcome> outcomes = hunt.outcomes();
            for (MutantHunt.Outcome outcome : outcomes) {
                if (outcome.isStale()) {
                    MutantCache.writeSeed(outcome);
                }
                print(out, outcome);
            }
            rows.append(row(mutant, outcomes));
            if (!outcomes.stream().allMatch(MutantHunt.Outcome::isCaught)) {
                alive++;
            } else if (MutantCache.recordPlan(Mutant.read(mutant.path()), hunt::showsIn)) {
                out.println("recorded " + mutant.recording().getFileName());
            }
        }
        Files.createDirectories(table.getParent());
        Files.writeString(table, rows);
        out.println(mutants.size() + (mutants.size() == 1 ? " mutant, " : " mutants, ") + alive + " of them alive");
        return alive;
    }

    private static void print(PrintStream out, MutantHunt.Outcome outcome) {
        if (!outcome.isCaught()) {
            out.println("ALIVE: " + outcome);
            return;
        }
        out.printf(
                Locale.ROOT,
                "%-40s %-18s %-6s seed %-5d %7.1f s%s%n",
                outcome.mutant().name(),
                outcome.checker(),
                outcome.isAlone() ? "alone" : "",
                outcome.seed(),
                outcome.time().toMillis() / 1e3,
                outcome.isStale() ? "  replaces stale seed " + outcome.cachedSeed() : "");
    }

    private static String row(Mutant mutant, List<MutantHunt.Outcome> outcomes) {
        String first = "";
        String seed = "";
        StringJoiner alone = new StringJoiner(", ");
        for (MutantHunt.Outcome outcome : outcomes) {
            if (outcome.isAlone()) {
                alone.add(checkerOf(outcome) + " " + outcome.seed());
            } else {
                first = checkerOf(outcome);
                seed = Integer.toString(outcome.seed());
            }
        }
        String runs = switch (mutant.plan()) {
            case "" -> "drawn";
            case Mutant.HOSTS -> "hosts";
            case Mutant.SCHEMAS -> "schemas";
            default -> "a plan";
        };
        return "| " + String.join(" | ", mutant.name(), mutant.rule(), runs, first, seed, alone.toString()) + " |\n";
    }

    private static String checkerOf(MutantHunt.Outcome outcome) {
        return outcome.checker().isEmpty() ? NOBODY : outcome.checker();
    }
}
