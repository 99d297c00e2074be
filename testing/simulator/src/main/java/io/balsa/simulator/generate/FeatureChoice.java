package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;

/** The generators that only switch a feature on. */
final class FeatureChoice {
    /** In plans with restarting clients or TLS, because those concern only remote clients. */
    static final int LEAST_REMOTE_PERCENT = 60;

    private static final double PACED_SHARE = 0.3;
    private static final double LONG_OUTPUT_SHARE = 0.05;
    private static final double EVICTIONS_SHARE = 0.15;

    /** The kept answers about more reserved ids would fill a small budget, and new clients would rightly be refused. */
    private static final int MOST_RESERVING_CALLS = 2_500;

    private static final int CHECK_MS = 1_000;
    private static final int PRIORITY_LEVELS = 3;

    private FeatureChoice() {}

    static Plan withSessions(Chance chance, Plan plan) {
        return plan.with(plan.parameters().with(Parameter.SESSIONS, chance.below(3) == 0 ? 0 : 1));
    }

    static Plan withMessages(Chance chance, Plan plan) {
        boolean hasMessages = plan.parameters().get(Parameter.SESSIONS) != 0 && chance.below(3) == 0;
        return plan.with(plan.parameters().with(Parameter.MESSAGES, hasMessages ? 1 : 0));
    }

    static Plan withStreams(Chance chance, Plan plan) {
        int streams = plan.parameters().get(Parameter.SESSIONS) == 0 ? 0 : chance.below(2);
        return plan.with(plan.parameters().with(Parameter.STREAMS, streams));
    }

    /** Replicas are compared in such a plan, because their hashes must not depend on their limits. */
    static Plan withLongOutput(Chance chance, Plan plan) {
        if (!chance.happens(LONG_OUTPUT_SHARE)) {
            return plan;
        }
        return compared(plan, plan.parameters().with(Parameter.LONG_OUTPUT, 1));
    }

    /** Only sessions retain results. A plan in which callers ask for results of their own length keeps its limits. */
    static Plan withDroppedResults(Chance chance, Plan plan) {
        Parameters parameters = plan.parameters();
        boolean fits = parameters.get(Parameter.SESSIONS) != 0
                && reservingCalls(parameters) <= MOST_RESERVING_CALLS
                && parameters.get(Parameter.LONG_OUTPUT) == 0
                && parameters.get(Parameter.DEFAULT_LIMITS) == 0
                && parameters.get(Parameter.RESULT_BYTES) == 0;
        return fits ? compared(plan, parameters.with(Parameter.LONG_OUTPUT, 2)) : plan;
    }

    private static long reservingCalls(Parameters parameters) {
        long callers = (long) parameters.get(Parameter.CLIENTS) * parameters.get(Parameter.IN_FLIGHT);
        long calls = callers * parameters.get(Parameter.SAFETY_MS) / parameters.get(Parameter.THINK_MS);
        return calls * parameters.get(Parameter.RESERVED_PERCENT) / 100;
    }

    private static Plan compared(Plan plan, Parameters parameters) {
        boolean isChecked = parameters.get(Parameter.CHECK_MS) != 0;
        return plan.with(isChecked ? parameters : parameters.with(Parameter.CHECK_MS, CHECK_MS));
    }

    static Plan withEvictions(Chance chance, Plan plan) {
        Parameters parameters = plan.parameters();
        if (parameters.get(Parameter.MESSAGES) == 0 || !chance.happens(EVICTIONS_SHARE)) {
            return plan;
        }
        int percent = (int) chance.between(1, Parameter.EVICTED_PERCENT.most());
        return plan.with(parameters.with(Parameter.EVICTED_PERCENT, percent));
    }

    static Plan withPriorities(Chance chance, Plan plan) {
        int digits = 0;
        for (int left = plan.parameters().get(Parameter.NODES); left > 0; left--) {
            digits = 10 * digits + chance.below(PRIORITY_LEVELS);
        }
        return plan.with(plan.parameters().with(Parameter.PRIORITIES, digits));
    }

    /** Not with a feed, whose cursors would hold no log. */
    static Plan withCatchUpLimit(Chance chance, Plan plan) {
        Parameters parameters = plan.parameters();
        boolean isFit = parameters.get(Parameter.SNAPSHOT_LOG_BYTES) != 0 && parameters.get(Parameter.FEED) == 0;
        return isFit ? plan.with(parameters.with(Parameter.CATCH_UP_BYTES, 1 << chance.between(12, 20))) : plan;
    }

    static Plan withSpareLinks(Chance chance, Plan plan) {
        Parameters parameters = plan.parameters();
        return parameters.get(Parameter.REMOTE_PERCENT) == 0
                ? plan
                : plan.with(parameters.with(Parameter.SPARE_LINKS, 1));
    }

    static Plan withPacedRounds(Chance chance, Plan plan) {
        return chance.happens(PACED_SHARE)
                ? plan.with(plan.parameters().with(Parameter.SYNC_DELAY_US, Parameter.SYNC_DELAY_US.draw(chance)))
                : plan;
    }

    /** In one of three plans that have sessions and remote clients. */
    static Plan withClientRestarts(Chance chance, Plan plan) {
        Parameters parameters = plan.parameters();
        boolean restarts = parameters.get(Parameter.SESSIONS) != 0
                && parameters.get(Parameter.REMOTE_PERCENT) > 0
                && chance.below(3) == 0;
        return restarts
                ? plan.with(parameters
                        .with(Parameter.CLIENT_RESTARTS, 1)
                        .with(
                                Parameter.REMOTE_PERCENT,
                                Math.max(LEAST_REMOTE_PERCENT, parameters.get(Parameter.REMOTE_PERCENT))))
                : plan;
    }

    /** In one plan of six. */
    static Plan withFeed(Chance chance, Plan plan) {
        int feed = chance.below(6) == 0 ? 1 + chance.below(3) / 2 : 0;
        int events = feed == 0 ? 0 : chance.below(3);
        return plan.with(plan.parameters().with(Parameter.FEED, feed).with(Parameter.FEED_EVENTS, events));
    }

    /** In one plan of four. */
    static Plan withProvisioningMistake(Chance chance, Plan plan) {
        int mistake = chance.below(4) == 0 ? 1 + chance.below(Parameter.EMPTY_MAJORITY - 1) : 0;
        return plan.with(plan.parameters().with(Parameter.PROVISIONING, mistake));
    }

    /** Unless the plan has a mistake, which is played on the second cluster too. */
    static Plan withRestoredFeed(Chance unused, Plan plan) {
        return plan.parameters().get(Parameter.PROVISIONING) == 0
                ? plan.with(plan.parameters().with(Parameter.PROVISIONING, Parameter.RESTORED_FEED))
                : plan;
    }

    /** Unless the plan has another such mistake. */
    static Plan withEmptyMajority(Chance chance, Plan plan) {
        int mistake = chance.below(3) == 0 ? Parameter.LONE_FOUNDER : Parameter.EMPTY_MAJORITY;
        return plan.parameters().get(Parameter.PROVISIONING) == 0
                ? plan.with(plan.parameters().with(Parameter.PROVISIONING, mistake))
                : plan;
    }

    /** In one plan of three a session ends after a few election timeouts, so that it does while its client is cut off or waits for a leader. */
    static Plan withShortSessions(Chance chance, Plan plan) {
        if (plan.parameters().get(Parameter.SESSIONS) == 0 || chance.below(3) != 0) {
            return plan;
        }
        long electionMs = plan.parameters().get(Parameter.ELECTION_MS);
        long sessionMs = Math.min(chance.between(2 * electionMs, 12 * electionMs), Parameter.SESSION_MS.most());
        return plan.with(plan.parameters().with(Parameter.SESSION_MS, (int) sessionMs));
    }
}
