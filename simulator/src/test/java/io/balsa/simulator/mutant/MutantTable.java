package io.balsa.simulator.mutant;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** Says which checker notices which mutant, and after how many seeds, the nemesis beginning at its first. */
public final class MutantTable {
    /** Where {@code ./balsa mutants} writes it. */
    public static final Path FILE = Mutant.ROOT.resolve("target/mutants.md");

    private static final String HEAD = """
        # Mutants

        Deliberate mistakes in the engine and the journal, and who in the simulator notices each; see `docs/mutants.md`.

        - *Runs*: drawn from seeds, of nodes or of hosts, or a plan that the mutant's file gives.
        - *Noticed by*: who was first when everybody looked. Names with capitals are checkers; other words say what did not come about in time.
        - *Seeds*: how many runs there were, from seed 1 on, until somebody noticed.
        - *Alone*: who noticed when nobody else looked, each with its own number of seeds.

        | mutant | what it breaks | runs | noticed by | seeds | alone |
        |---|---|---|---|---|---|
        """;

    private static final String NOBODY = "NOBODY";

    private MutantTable() {}

    /**
     * Hunts mutants, a line each hunt, and writes the table.
     *
     * @param table where it goes
     * @param parts of names of mutants; none for all
     * @return how many live, or were noticed by somebody else than they should be
     * @throws IllegalArgumentException for a part that no name has; the message says where to find the names
     */
    public static long hunt(PrintStream out, Path table, String... parts) throws IOException {
        requireNames(parts);
        StringBuilder rows = new StringBuilder(HEAD);
        int hunted = 0;
        int alive = 0;
        for (Mutant mutant : Mutant.all()) {
            if (isWanted(mutant, parts)) {
                List<MutantHunt.Outcome> outcomes = MutantHunt.hunt(mutant);
                outcomes.forEach(outcome -> print(out, outcome));
                rows.append(row(mutant, outcomes));
                hunted++;
                alive += outcomes.stream().allMatch(MutantHunt.Outcome::isCaught) ? 0 : 1;
            }
        }
        Files.createDirectories(table.getParent());
        Files.writeString(table, rows);
        out.println(hunted + (hunted == 1 ? " mutant, " : " mutants, ") + alive + " of them alive");
        return alive;
    }

    private static void requireNames(String... parts) {
        for (String part : parts) {
            if (Mutant.all().stream().noneMatch(mutant -> mutant.name().contains(part))) {
                throw new IllegalArgumentException("no mutant has '" + part + "' in its name; to see the names: ls "
                        + Mutant.ROOT.relativize(Mutant.DIRECTORY));
            }
        }
    }

    private static boolean isWanted(Mutant mutant, String[] parts) {
        for (String part : parts) {
            if (mutant.name().contains(part)) {
                return true;
            }
        }
        return parts.length == 0;
    }

    private static void print(PrintStream out, MutantHunt.Outcome outcome) {
        double seconds = outcome.time().toMillis() / 1e3;
        String row = String.format(
                Locale.ROOT,
                "%-40s %-18s %-6s %5d seeds %7.1f s",
                outcome.mutant().name(),
                checkerOf(outcome),
                outcome.isAlone() ? "alone" : "",
                outcome.seeds(),
                seconds);
        out.println(outcome.isCaught() ? row : row + "  NOT AS EXPECTED: " + outcome.text());
    }

    private static String row(Mutant mutant, List<MutantHunt.Outcome> outcomes) {
        String first = "";
        String seeds = "";
        StringJoiner alone = new StringJoiner(", ");
        for (MutantHunt.Outcome outcome : outcomes) {
            if (outcome.isAlone()) {
                alone.add(checkerOf(outcome) + " " + outcome.seeds());
            } else {
                first = checkerOf(outcome);
                seeds = Integer.toString(outcome.seeds());
            }
        }
        String runs = switch (mutant.plan()) {
            case "" -> "drawn";
            case Mutant.HOSTS -> "hosts";
            case Mutant.SCHEMAS -> "schemas";
            default -> "a plan";
        };
        return "| " + String.join(" | ", mutant.name(), mutant.rule(), runs, first, seeds, alone.toString()) + " |\n";
    }

    private static String checkerOf(MutantHunt.Outcome outcome) {
        return outcome.checker().isEmpty() ? NOBODY : outcome.checker();
    }
}
