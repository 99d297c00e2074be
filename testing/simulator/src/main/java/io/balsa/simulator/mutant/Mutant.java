package io.balsa.simulator.mutant;

import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Jury;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A deliberate mistake in the engine or the journal, to prove that the checkers see it. Its file says which rule it breaks
 * ({@code #}), which checkers must notice ({@code caught-by:}), which judge must notice when it looks alone, from which seed on ({@code
 * checked-by:}), what they are to be shown if that is rare ({@code plan:}, one of the nemesis without its seed), a seed that shows it
 * ({@code seed:}), and, for each edit, the source ({@code file:}, the one before when left out) and what is replaced by what: whole
 * lines, of which the first must occur exactly once.
 *
 * @param path     of its file
 * @param rule     what it breaks, for people
 * @param caughtBy names of checkers, of which one must notice; empty when all of them together are not asked
 * @param alone    names of judges that must notice by themselves, each with a seed that is known to show it
 * @param plan     that shows it; empty for those that the nemesis draws
 * @param seed     that showed it last; a search begins there
 * @param edits    by source, relative to the repository
 */
public record Mutant(
        Path path,
        String rule,
        List<String> caughtBy,
        Map<String, Integer> alone,
        String plan,
        int seed,
        List<Edit> edits) {
    /** A mutant that lives for so many seeds is a defect of the simulator. */
    public static final int MOST_SEEDS = 2_000;

    /** Of the checkout; the present directory when it is in none. */
    static final Path ROOT = root();

    static final Path DIRECTORY = ROOT.resolve("testing/simulator/src/test/resources/mutants");

    /** As a plan: drawn, and with snapshots where the seed has them. */
    public static final String SNAPSHOTS = "with-snapshots";
    /** The same, and with other members in the course of time. */
    public static final String CHANGES = "with-changes";

    /** In place of a plan: the same, with sessions that end during a run. */
    public static final String EXPIRY = "with-expiry";
    /** In place of a plan: drawn ones with bursts of commands, and members without batches. */
    public static final String BATCHES = "with-batches";
    /** In place of a plan: the simulation of hosts, which has checks of its own. */
    public static final String HOSTS = "with-hosts";
    /** In place of a plan: upgrades and rollbacks of an application with a stored schema. */
    public static final String SCHEMAS = "with-schemas";

    /** In place of a plan: drawn ones with TLS, and clients that exchange their certificates. */
    public static final String IDENTITIES = "with-identities";

    /** In place of a plan: drawn ones with a dispute that the operator ends. */
    public static final String DISPUTES = "with-disputes";

    /** In place of a plan: drawn ones whose snapshots pause applying. */
    public static final String PAUSES = "with-pauses";

    /** After the name in {@code checked-by}: the plans are played on hosts. */
    public static final String ON_HOSTS = "@hosts";

    /** Before the name of a generator: the whole plan of a seed that draws it. */
    private static final String WITH = "with-";

    /** Before the name of a generator: what it adds to a healthy cluster. */
    private static final String ONLY = "only-";

    private static final String SUFFIX = ".mutant";

    /** What is replaced in one source. */
    public record Edit(String file, String replaced, String by) {}

    /** All of them, ordered by name; none without a checkout. */
    public static List<Mutant> all() {
        if (!Files.isDirectory(DIRECTORY)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX))
                    .sorted()
                    .map(Mutant::read)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The run on nodes that a mutant's {@code plan} and a seed stand for. */
    public static Plan planOf(long seed, String plan) {
        return switch (plan) {
            case "" -> Generators.drawWholeLogs(seed);
            case SNAPSHOTS -> Generators.drawUpTo(Generators.FIXED_MEMBERS, seed);
            case CHANGES -> Generators.drawUpTo(Generators.LASTING_SESSIONS, seed);
            case EXPIRY, BATCHES -> Generators.drawUpTo(Generators.ONE_HISTORY, seed);
            case DISPUTES -> Generators.drawWithDispute(seed);
            case PAUSES -> Generators.drawWithPauses(seed);
            case IDENTITIES -> Generators.drawWithIdentities(seed);
            case String named when named.startsWith(WITH) -> Generators.drawWith(named.substring(WITH.length()), seed);
            case String named when named.startsWith(ONLY) -> Generators.drawOnly(named.substring(ONLY.length()), seed);
            default -> Plan.parse("seed=" + seed + " " + plan);
        };
    }

    /** The name of its file, without {@code .mutant}. */
    public String name() {
        return path.getFileName().toString().replace(SUFFIX, "");
    }

    /** Whether the simulator generates its runs from seeds, so that they change with the generator. */
    private boolean isDrawn() {
        return plan.isEmpty() || plan.startsWith(WITH) || plan.startsWith(ONLY);
    }

    /** Whether its seeds stand for plans, as in {@link #planOf}. Hosts and schema upgrades have runs of their own. */
    boolean hasPlans() {
        return !plan.equals(HOSTS) && !plan.equals(SCHEMAS);
    }

    /** The plan of its seed, if one run on nodes shows it; empty if that takes hosts, schema upgrades or two runs. */
    public Optional<Plan> planOfSeed() {
        if (!hasPlans() || alone.containsKey(Jury.DETERMINISM)) {
            return Optional.empty();
        }
        if (!caughtBy.isEmpty()) {
            return Optional.of(planOf(seed, plan));
        }
        return alone.entrySet().stream()
                .filter(check -> !check.getKey().endsWith(ON_HOSTS))
                .findFirst()
                .map(check -> planOf(check.getValue(), plan));
    }

    /** Where {@code balsa mutants} records a drawn plan that shows it. */
    Path recording() {
        return path.resolveSibling(name() + ".plan");
    }

    /** The text of a plan that shows it and does not depend on how plans are drawn; empty if there is none. */
    public Optional<String> recordedPlan() {
        Optional<Plan> ofSeed = planOfSeed();
        if (ofSeed.isEmpty() || !isDrawn()) {
            return ofSeed.map(Plan::toString);
        }
        return Files.exists(recording()) ? Optional.of(text(recording()).strip()) : Optional.empty();
    }

    /** The broken sources: name of the class and its text. */
    public Map<String, String> sources() {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Edit edit : edits) {
            String text = texts.computeIfAbsent(edit.file(), file -> text(ROOT.resolve(file)));
            int at = text.indexOf(edit.replaced());
            if (at < 0 || text.indexOf(edit.replaced(), at + 1) >= 0) {
                throw new IllegalStateException(
                        "mutant " + name() + ": " + edit.file() + " must contain exactly once:\n" + edit.replaced());
            }
            texts.put(edit.file(), text.replace(edit.replaced(), edit.by()));
        }
        Map<String, String> sources = new LinkedHashMap<>();
        texts.forEach((file, text) -> sources.put(classOf(file), text));
        return sources;
    }

    private static String classOf(String file) {
        return file.substring(file.indexOf("io/balsa/"), file.length() - ".java".length())
                .replace('/', '.');
    }

    static Mutant read(Path path) {
        Reader reader = new Reader();
        text(path).lines().forEach(reader::line);
        reader.endEdit();
        String rule = reader.rule.toString().trim();
        return new Mutant(path, rule, reader.caughtBy, reader.alone, reader.plan, reader.seed, reader.edits);
    }

    /** Reads a file line by line. */
    private static final class Reader {
        private final StringBuilder rule = new StringBuilder();
        private final StringBuilder replaced = new StringBuilder();
        private final StringBuilder by = new StringBuilder();
        private final List<String> caughtBy = new ArrayList<>();
        private final Map<String, Integer> alone = new LinkedHashMap<>();
        private final List<Edit> edits = new ArrayList<>();
        private String plan = "";
        private int seed = 1;
        private String file = "";
        private StringBuilder open = rule;

        void line(String line) {
            if (line.startsWith("# ")) {
                rule.append(line.substring(2)).append(' ');
            } else if (line.startsWith("caught-by: ")) {
                caughtBy.addAll(List.of(line.substring(11).split(" ")));
            } else if (line.startsWith("checked-by: ")) {
                String[] words = line.substring(12).split(" ");
                alone.put(words[0], words.length == 1 ? 1 : Integer.parseInt(words[1]));
            } else if (line.startsWith("plan: ")) {
                plan = line.substring(6);
            } else if (line.startsWith("seed: ")) {
                seed = Integer.parseInt(line.substring(6));
            } else if (line.startsWith("file: ")) {
                endEdit();
                file = line.substring(6);
            } else if (line.equals("replace:")) {
                endEdit();
                open = replaced;
            } else if (line.equals("by:")) {
                open = by;
            } else {
                open.append(line).append('\n');
            }
        }

        void endEdit() {
            if (!replaced.isEmpty()) {
                edits.add(new Edit(file, withoutLastBreak(replaced), withoutLastBreak(by)));
            }
            replaced.setLength(0);
            by.setLength(0);
        }

        private static String withoutLastBreak(StringBuilder lines) {
            return lines.substring(0, Math.max(0, lines.length() - 1));
        }
    }

    private static String text(Path path) {
        try {
            return Files.readString(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path root() {
        Path start = Path.of(System.getProperty("repository.root", "")).toAbsolutePath();
        for (Path path = start; path != null; path = path.getParent()) {
            if (Files.exists(path.resolve("ARCHITECTURE.md"))) {
                return path;
            }
        }
        return start;
    }

    @Override
    public String toString() {
        return name();
    }
}
