package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Plan;
import java.util.function.BiFunction;

/**
 * One step in drawing a plan. It has a random stream of its own, so it changes nothing that another generator draws from the same plan.
 *
 * @param share of the seeds that draw it
 * @param stream the number of its random stream; 0 if its name seeds that
 * @param isExclusive whether a plan has at most one such step, because each needs the members to itself
 */
record Generator(String name, double share, long stream, boolean isExclusive, BiFunction<Chance, Plan, Plan> step) {
    static Generator of(String name, double share, BiFunction<Chance, Plan, Plan> step) {
        return new Generator(name, share, 0, false, step);
    }

    static Generator exclusive(String name, double share, BiFunction<Chance, Plan, Plan> step) {
        return new Generator(name, share, 0, true, step);
    }

    /** One that decides for itself whether to add anything, and keeps the stream with which the seeds of mutants and tests were found. */
    static Generator pinned(String name, long stream, BiFunction<Chance, Plan, Plan> step) {
        return new Generator(name, 1, stream, false, step);
    }

    boolean isDrawn(long seed) {
        return new Chance(seed).branch(name + "?").happens(share);
    }

    Plan addTo(Plan plan) {
        Chance root = new Chance(plan.seed());
        return step.apply(stream == 0 ? root.branch(name) : root.branch(stream), plan);
    }
}
