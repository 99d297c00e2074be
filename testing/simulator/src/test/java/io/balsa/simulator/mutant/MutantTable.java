package io.balsa.simulator.mutant;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Reports which checker detects which mutant in which seed, and renews the seeds and recorded plans that are stale. */
public final class MutantTable {
    /** Where {@code ./balsa mutants} writes it. */
    public static final Path FILE = Mutant.ROOT.resolve("target/mutants.md");

    private static final String HEAD = """
        # Mutants

        Deliberate mistakes in the engine and the journal, and who in the simulator notices each; see `architecture/testing/mutants.md`.

        - *Runs*: drawn from seeds, of nodes or of hosts, or a plan that the mutant's file gives.
        - *Noticed by*: which of the checkers that its file names noticed it. Names with capitals are checkers; other words say what did not come about in time.
        - *Seed*: of the run in which it did.
        - *Alone*: who noticed when nobody else looked, each with its own seed.

        | mutant | what it breaks | runs | noticed by | seed | alone |
        |---|---|---|---|---|---|
        """;

    private static final String NOBODY = "NOBODY";

    /** Every mutant gets so many seeds before any gets more, so that a long search delays no other result. */
    private static final int SHORT_SEARCH_SEEDS = 8;

    private final PrintStream out;
    private final int mostSeeds;
    private final Consumer<Mutant> onDetected;
    private final Map<Path, String> rows = new ConcurrentSkipListMap<>();

    private MutantTable(PrintStream out, int mostSeeds, Consumer<Mutant> onDetected) {
        this.out = out;
        this.mostSeeds = mostSeeds;
        this.onDetected = onDetected;
    }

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
     * @param table      where it goes
     * @param onDetected is called, on any thread, when a mutant has been detected and its files are current
     * @return how many were not detected by the checkers that they name
     */
    public static int hunt(PrintStream out, Path table, List<Mutant> mutants, Consumer<Mutant> onDetected)
            throws IOException {
        return hunt(out, table, mutants, Mutant.MOST_SEEDS, onDetected);
    }

    static int hunt(PrintStream out, Path table, List<Mutant> mutants, int mostSeeds, Consumer<Mutant> onDetected)
            throws IOException {
        MutantTable hunts = new MutantTable(out, mostSeeds, onDetected);
        List<Mutant> alive = mostSeeds > SHORT_SEARCH_SEEDS ? hunts.survivors(mutants, SHORT_SEARCH_SEEDS) : mutants;
        alive = hunts.survivors(alive, mostSeeds);
        Files.createDirectories(table.getParent());
        Files.writeString(table, HEAD + String.join("", hunts.rows.values()));
        out.println(
                mutants.size() + (mutants.size() == 1 ? " mutant, " : " mutants, ") + alive.size() + " of them alive");
        return alive.size();
    }

    /** Hunts one mutant on each core. An exception ends the run only after the other hunts have finished. */
    private List<Mutant> survivors(List<Mutant> mutants, int seeds) {
        try (ExecutorService workers =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
            List<CompletableFuture<Boolean>> hunts = mutants.stream()
                    .map(mutant ->
                            CompletableFuture.supplyAsync(() -> detects(Mutant.read(mutant.path()), seeds), workers))
                    .toList();
            return IntStream.range(0, mutants.size())
                    .filter(at -> !hunts.get(at).join())
                    .mapToObj(mutants::get)
                    .toList();
        }
    }

    private boolean detects(Mutant mutant, int seeds) {
        try {
            MutantHunt hunt = new MutantHunt(mutant, seeds);
            List<MutantHunt.Outcome> outcomes = hunt.outcomes();
            for (MutantHunt.Outcome outcome : outcomes) {
                if (outcome.isStale()) {
                    MutantCache.writeSeed(outcome);
                }
                if (outcome.isCaught() || seeds == mostSeeds) {
                    print(out, outcome);
                } else {
                    out.println("postponed: " + outcome);
                }
            }
            rows.put(mutant.path(), row(mutant, outcomes));
            if (!outcomes.stream().allMatch(MutantHunt.Outcome::isCaught)) {
                return false;
            }
            if (MutantCache.recordPlan(Mutant.read(mutant.path()), hunt::showsIn)) {
                out.println("recorded " + mutant.recording().getFileName());
            }
            onDetected.accept(mutant);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
