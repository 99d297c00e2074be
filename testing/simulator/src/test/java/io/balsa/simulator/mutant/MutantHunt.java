package io.balsa.simulator.mutant;

import io.balsa.simulator.run.Jury;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs seeds against a mutant until the checkers that its file names detect it. Begins with the seeds of that file, and writes nothing. */
final class MutantHunt {
    private static final String EVERYBODY = "";

    private final Mutant mutant;
    private final int mostSeeds;
    private final MethodHandle run;
    private final MethodHandle fails;

    MutantHunt(Mutant mutant, int mostSeeds) {
        this.mutant = mutant;
        this.mostSeeds = mostSeeds;
        MutantWorld world = new MutantWorld(MemoryCompiler.compile(mutant.sources()));
        this.run = method(world, "run", MethodType.methodType(String.class, long.class, String.class, String.class));
        this.fails = method(world, "fails", MethodType.methodType(boolean.class, String.class));
    }

    /**
     * How the search for one line of a mutant's file ended.
     *
     * @param judge      of the {@code checked-by} line; empty for {@code caught-by}
     * @param checker    the named checker that detected it; empty when none did
     * @param text       what it reported, or else what is known about the miss
     * @param cachedSeed in the file
     * @param seed       the last that was tried
     */
    record Outcome(Mutant mutant, String judge, String checker, String text, int cachedSeed, int seed, Duration time) {
        boolean isCaught() {
            return !checker.isEmpty();
        }

        boolean isAlone() {
            return !judge.equals(EVERYBODY);
        }

        /** Whether it took another seed than the file has. */
        boolean isStale() {
            return isCaught() && seed != cachedSeed;
        }

        @Override
        public String toString() {
            if (isCaught()) {
                return mutant + " was detected by " + checker + " in seed " + seed + ": " + text;
            }
            String named = isAlone() ? judge + " alone" : String.join(" or ", mutant.caughtBy());
            return mutant + " was not detected by " + named + " in seeds " + cachedSeed + " to " + seed + text;
        }
    }

    /** One outcome for {@code caught-by}, and one for each {@code checked-by}. */
    List<Outcome> outcomes() {
        List<Outcome> outcomes = new ArrayList<>();
        if (!mutant.caughtBy().isEmpty()) {
            outcomes.add(search(EVERYBODY, mutant.caughtBy(), mutant.seed()));
        }
        mutant.alone().forEach((judge, seed) -> outcomes.add(search(judge, List.of(judge), seed)));
        return outcomes;
    }

    /** Whether the mutant fails in a recorded plan, with all checkers enabled. */
    boolean showsIn(String plan) {
        try {
            return (boolean) fails.invokeExact(plan);
        } catch (Throwable e) {
            throw new IllegalStateException(mutant + " broke the simulator itself in " + plan, e);
        }
    }

    private Outcome search(String judge, List<String> named, int cachedSeed) {
        long beganNs = System.nanoTime();
        List<String> alone = judge.equals(EVERYBODY) ? juriesOf(named) : named;
        // One run with all checkers usually confirms the cached seed, however many the line names.
        List<String> first = new ArrayList<>(alone);
        first.remove(judge);
        first.addFirst(judge);
        String miss = "";
        for (int seed = cachedSeed; seed < cachedSeed + mostSeeds; seed++) {
            for (String jury : seed == cachedSeed ? first : alone) {
                String[] found = resultOf(seed, jury).split(": ", 2);
                if (named.contains(found[0])) {
                    return new Outcome(mutant, judge, found[0], found[1], cachedSeed, seed, since(beganNs));
                }
                if (found.length == 2 && miss.isEmpty()) {
                    miss = "; in seed " + seed + ", " + found[0] + " reported: " + found[1];
                }
            }
        }
        return new Outcome(mutant, judge, "", miss, cachedSeed, cachedSeed + mostSeeds - 1, since(beganNs));
    }

    /** Each checker alone, so that no other ends the run before it. What cannot run alone has to be the first of all. */
    private List<String> juriesOf(List<String> named) {
        List<String> judges = mutant.hasPlans() ? Jury.judges() : List.of();
        return named.stream()
                .map(name -> judges.contains(name) ? name : EVERYBODY)
                .distinct()
                .toList();
    }

    private static MethodHandle method(MutantWorld world, String name, MethodType type) {
        try {
            return MethodHandles.lookup().findStatic(world.loadClass(SeedRun.class.getName()), name, type);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private String resultOf(long seed, String judge) {
        try {
            return (String) run.invokeExact(seed, mutant.plan(), judge);
        } catch (Throwable e) {
            throw new IllegalStateException(mutant + " broke the simulator itself in seed " + seed, e);
        }
    }

    private static Duration since(long beganNs) {
        return Duration.ofNanos(System.nanoTime() - beganNs);
    }
}
