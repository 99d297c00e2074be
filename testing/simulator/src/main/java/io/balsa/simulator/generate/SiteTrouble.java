package io.balsa.simulator.generate;

import io.balsa.internal.membership.Intent;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.operator.LostSite;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.ClockAction;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.SiteAction;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Machines are lost for good among the plan's other faults, and the operator recovers the others, or promotes a standby site. The lost machines often
 * return with their data. Or the operator recovers one member although nothing is lost.
 */
final class SiteTrouble {
    private static final int LEAST_NODES = 3;
    /** Above the id of any other node. */
    private static final int FIRST_RETURNING = 21;

    private static final int MOST_CLIENTS = 4;
    private static final int MOST_THINK_MS = 400;
    private static final int LEAST_IN_FLIGHT = 3;
    /** Of the time with faults, what is left for the recovered cluster. */
    private static final long AFTER_LOSS_MS = 10_000;
    /** The operator looks at the machines twice before it stops them. */
    private static final long PREPARING_MS = 200;

    private static final long SLOW_CLOCK_PPM = -900_000;
    private static final long MOST_DISTANCE_MS = 50;
    private static final long MOST_CLOCK_AHEAD_MS = 60_000;

    private final Chance chance;
    private final Additions added;
    private final long lossMs;
    private final boolean hasPowerCuts;
    private Plan plan;

    private SiteTrouble(Chance chance, Plan drawn) {
        this.chance = chance;
        plan = withoutLastingFault(drawn);
        added = new Additions(chance, plan);
        lossMs = chance.between(
                Math.min(12 * added.electionMs, added.endMs - AFTER_LOSS_MS), added.endMs - AFTER_LOSS_MS);
        hasPowerCuts = SnapshotTrouble.mayLosePower(plan.parameters(), plan.actions());
    }

    static Plan withRecovery(Chance chance, Plan plan) {
        return plan.parameters().get(Parameter.NODES) < 2 ? plan : new SiteTrouble(chance, plan).recovery();
    }

    static Plan withPromotion(Chance chance, Plan plan) {
        return new SiteTrouble(chance, plan).promotion();
    }

    static Plan withMistake(Chance chance, Plan plan) {
        return plan.parameters().get(Parameter.NODES) < LEAST_NODES ? plan : new SiteTrouble(chance, plan).mistake();
    }

    static Plan withResumedGateway(Chance chance, Plan plan) {
        return plan.parameters().get(Parameter.NODES) < LEAST_NODES
                ? plan
                : new SiteTrouble(chance, plan).resumedGateway();
    }

    /** Under an earlier cluster version, clients cannot tell twins apart. */
    static Plan withTwins(Chance chance, Plan plan) {
        return plan.parameters().get(Parameter.NODES) < LEAST_NODES
                        || plan.parameters().get(Parameter.FIRST_VERSION) != 0
                ? plan
                : new SiteTrouble(chance, plan).twins();
    }

    static Plan withAbsentSurvivor(Chance chance, Plan plan) {
        return plan.parameters().get(Parameter.NODES) < LEAST_NODES
                ? plan
                : new SiteTrouble(chance, plan).absentSurvivor();
    }

    /** A lasting fault, a dispute and a mistyped address count on the founders. */
    private static Plan withoutLastingFault(Plan plan) {
        long endMs = SnapshotTrouble.endOf(plan.parameters(), plan.actions());
        boolean hasDispute =
                plan.actions().stream().anyMatch(timed -> timed.action() instanceof LifeAction.ResolveDispute);
        return plan.with(plan.actions().stream()
                .filter(timed -> timed.atMs() < endMs)
                .filter(timed -> switch (timed.action()) {
                    case MemberAction.Mistype _, LifeAction.ResolveDispute _ -> false;
                    case LifeAction.Diverge _ -> !hasDispute;
                    default -> true;
                })
                .toList());
    }

    private void drop(Predicate<Plan.Timed> which) {
        // Also what was done to a node that no longer joins.
        plan = plan.with(plan.actions().stream().filter(which.negate()).toList())
                .withNodes(added.nodes);
    }

    private static boolean changesMembers(Action action) {
        return switch (action) {
            case MemberAction.Transfer _, MemberAction.HoldUpgrade _, MemberAction.ReleaseUpgrade _ -> false;
            default -> action instanceof MemberAction;
        };
    }

    private Plan recovery() {
        drop(timed -> timed.atMs() >= lossMs && changesMembers(timed.action()));
        List<Integer> order = added.shuffled(everyNode());
        List<Integer> survivors =
                order.subList(0, chance.below(3) == 0 ? added.nodes - 1 : 1 + chance.below(added.nodes - 1));
        withRemoteClients(chance.below(2) == 0);
        long recoveryMs = lossMs + added.timeouts(0, 4);
        if (chance.below(4) > 0) {
            separateLogs(order, recoveryMs + PREPARING_MS);
        }
        lose(order.subList(survivors.size(), order.size()));
        long doneMs = recover(recoveryMs, survivors, false);
        if (survivors.size() > 1 && chance.below(8) == 0) {
            long againMs = doneMs + added.timeouts(4, 8);
            added.at(againMs, new SiteAction.LoseSite(List.of(survivors.getFirst()), drawHow()));
            recover(againMs, survivors.subList(1, survivors.size()), false);
        }
        return added.addTo(plan);
    }

    /** Leaves logs that differ in their lengths and terms. A leader that is cut off may have the longest. */
    private void separateLogs(List<Integer> nodes, long untilMs) {
        long atMs = lossMs - added.timeouts(0.5, 4);
        if (chance.below(2) == 0) {
            added.at(atMs, new LinkAction.Split(added.shuffled(nodes).subList(0, 1 + chance.below(2))));
        } else {
            added.at(
                    atMs,
                    new LinkAction.CutLeader(LinkAction.Way.BOTH),
                    new LoadAction.Burst(0, 1 + chance.below(64), 1, 0));
        }
        added.at(untilMs, new LinkAction.Reconnect());
    }

    private List<Integer> everyNode() {
        return IntStream.range(1, FIRST_RETURNING)
                .filter(plan.existing())
                .boxed()
                .toList();
    }

    private Plan promotion() {
        List<Integer> learners = Additions.range(added.nodes + 1, chance.below(2) == 0 ? 3 : 1 + chance.below(2));
        // The learners take the ids of the nodes that join, and those move up.
        renumber(_ -> true, id -> id > added.nodes ? id + learners.size() : id);
        plan = plan.with(plan.parameters().with(Parameter.LEARNERS, learners.size()));
        boolean returns = chance.below(3) == 0;
        drop(timed -> timed.atMs() >= lossMs
                && (changesMembers(timed.action()) || (returns && timed.action().harms() != 0)));
        dropHarmToMajority();
        List<Integer> first =
                everyNode().stream().filter(id -> !learners.contains(id)).toList();
        // After the loss, the faults of the voters hit the learners.
        renumber(timed -> timed.atMs() >= lossMs, id -> id > added.nodes ? id : learners.get(id % learners.size()));
        withRemoteClients(true);
        long distanceMs = chance.between(1, Math.min(MOST_DISTANCE_MS, added.electionMs / 10));
        added.at(0, new LinkAction.Distance(learners, distanceMs));
        if (added.nodes >= LEAST_NODES && chance.below(3) == 0) {
            supersedeEntries(first);
            added.at(lossMs, new SiteAction.LoseSite(first, LostSite.How.CRASH));
        } else {
            disturb(learners, first);
        }
        lose(first);
        added.at(
                lossMs,
                new LinkAction.Reconnect(),
                new LinkAction.Calm(),
                new LinkAction.Distance(learners, distanceMs));
        long doneMs = recover(lossMs + added.timeouts(0, 4), added.shuffled(learners), true);
        if (returns) {
            returnToFirstSite(doneMs + added.timeouts(2, 6), learners);
        }
        return added.addTo(plan).withNodes(added.nodes);
    }

    /** The checks of a repair on a majority count every member as a voter. */
    private void dropHarmToMajority() {
        long harmed = plan.actions().stream()
                .mapToInt(timed -> timed.action().harms())
                .filter(node -> node != 0)
                .distinct()
                .count();
        if (2 * harmed >= added.nodes) {
            drop(timed -> timed.action().harms() != 0);
        }
    }

    private void renumber(Predicate<Plan.Timed> which, IntUnaryOperator numbers) {
        plan = plan.with(plan.actions().stream()
                .map(timed -> which.test(timed)
                        ? new Plan.Timed(timed.atMs(), Plan.renumbered(timed.action(), numbers))
                        : timed)
                .toList());
    }

    /** Only a remote client outlives a recovery. */
    private void withRemoteClients(boolean areWanted) {
        Parameters drawn = plan.parameters();
        if (areWanted) {
            plan = plan.with(drawn.with(
                            Parameter.REMOTE_PERCENT,
                            Math.max(FeatureChoice.LEAST_REMOTE_PERCENT, drawn.get(Parameter.REMOTE_PERCENT)))
                    .with(Parameter.CLIENTS, Math.min(MOST_CLIENTS, drawn.get(Parameter.CLIENTS)))
                    .with(Parameter.THINK_MS, Math.min(MOST_THINK_MS, drawn.get(Parameter.THINK_MS)))
                    .with(Parameter.IN_FLIGHT, Math.max(LEAST_IN_FLIGHT, drawn.get(Parameter.IN_FLIGHT))));
        }
    }

    private void disturb(List<Integer> learners, List<Integer> first) {
        for (long atMs = added.timeouts(4, 8); atMs < lossMs; atMs += added.timeouts(1, 8)) {
            int learner = learners.get(chance.below(learners.size()));
            switch (chance.below(3)) {
                case 0 -> added.at(atMs, new LinkAction.Isolate(learner));
                case 1 -> added.at(atMs, new LinkAction.Distance(List.of(learner), added.timeouts(0.1, 2)));
                default -> added.at(atMs, new LifeAction.Crash(learner), new LifeAction.Start(learner));
            }
        }
        if (chance.below(2) == 0) {
            boolean givesUp = chance.below(2) == 0;
            // The first site stops telling a member of its removal after 20 election timeouts.
            long cutMs = lossMs - added.timeouts(0, givesUp && chance.below(2) == 0 ? 30 : 4);
            added.at(cutMs, new SiteAction.LoseSite(first, LostSite.How.CUT));
            if (givesUp) {
                // The first site gives up on the learners, at an index that they never reach.
                added.at(cutMs, new MemberAction.Change(List.of(), learners));
            }
        }
    }

    /**
     * Only the learners store the last entries of a leader. The next leader replaces them, and the site is lost while their client retries: the disks
     * are slow, so that the loss comes between two steps of a retry.
     */
    private void supersedeEntries(List<Integer> first) {
        int old = added.anyNode();
        List<Integer> others =
                Additions.range(1, added.nodes).stream().filter(id -> id != old).toList();
        long stepMs = added.electionMs / 5;
        long replacedMs = lossMs - chance.between(2 * stepMs, 5 * stepMs);
        long cutMs = replacedMs - 3 * added.electionMs;
        long calmMs = cutMs - 6 * added.electionMs;
        drop(timed -> timed.atMs() >= calmMs
                && timed.atMs() <= lossMs
                && !timed.action().repairs());
        // The old leader must not step down before it is replaced, which would send its clients elsewhere. So its clock
        // is slow, which rules out leases.
        drop(timed ->
                timed.action() instanceof LifeAction.Configure change && change.setting() == Parameter.LEASE_DRIFT_PPM);
        plan = plan.with(plan.parameters()
                .with(Parameter.LEASE_DRIFT_PPM, 0)
                .with(Parameter.SESSIONS, 1)
                .with(Parameter.SUBMIT_MS, Parameter.SUBMIT_MS.most()));
        added.at(cutMs + stepMs, new ClockAction.Drift(old, SLOW_CLOCK_PPM));
        added.at(replacedMs, new ClockAction.Drift(old, 0));
        added.at(calmMs, new LinkAction.Reconnect(), new LinkAction.Calm());
        Additions.range(1, added.nodes).forEach(id -> added.at(calmMs, new LifeAction.Start(id)));
        added.at(cutMs - 3 * added.electionMs, new MemberAction.Transfer(old));
        added.at(cutMs - added.electionMs, new LoadAction.Burst(-1, 1, 1, 0));
        others.forEach(id -> added.at(cutMs, new LinkAction.OneWay(old, id), new LinkAction.OneWay(id, old)));
        // A timeout ends the chain, so that the next command loses its number.
        added.at(cutMs, new LoadAction.Burst(-1, 1, 1, chance.below(4) == 0 ? 0 : (int) stepMs));
        added.at(cutMs + 1, new LoadAction.Burst(-1, 2, 1, 0));
        added.at(cutMs + 2 * stepMs, new SiteAction.LoseSite(first, LostSite.How.CUT));
        added.at(replacedMs - stepMs, new LoadAction.Burst(0, 64, 1, 0));
        others.forEach(id -> added.at(replacedMs, new DiskAction.SlowSync(id, 2_000 * stepMs, 2_000 * stepMs)));
        added.at(replacedMs, new LinkAction.Reconnect());
        shapeRetries(replacedMs, others);
    }

    private void shapeRetries(long atMs, List<Integer> others) {
        if (chance.below(2) == 0) {
            // The bursts then have a client of their own, which loses no result that would end its session.
            plan = plan.with(plan.parameters().with(Parameter.REMOTE_PERCENT, 0).with(Parameter.CLIENT_RESTARTS, 0));
            return;
        }
        // No retry leaves, and the old leader passes on messages of entries that will be lost.
        plan = plan.with(plan.parameters().with(Parameter.MESSAGES, 1));
        for (int client = 1; client <= plan.parameters().get(Parameter.CLIENTS); client++) {
            for (int id : others) {
                added.at(atMs, new LinkAction.OneWay(-client, id));
            }
        }
    }

    /** Often while writes are in flight. */
    private void lose(List<Integer> nodes) {
        added.at(lossMs - chance.between(0, 20), new LoadAction.Burst(-chance.below(2), 1 + chance.below(8), 1, 0));
        added.at(lossMs, new SiteAction.LoseSite(List.copyOf(nodes), drawHow()));
    }

    private LostSite.How drawHow() {
        LostSite.How how = LostSite.How.values()[chance.below(LostSite.How.values().length)];
        return how == LostSite.How.POWER_CUT && !hasPowerCuts ? LostSite.How.CRASH : how;
    }

    /** @return when the last survivor starts */
    private long recover(long atMs, List<Integer> some, boolean promotes) {
        List<Integer> survivors = List.copyOf(some);
        long gapMs = added.timeouts(0, chance.below(2) == 0 ? 1 : 3);
        int interruptions = chance.below(3) == 0 ? 1 + chance.below(survivors.size()) : 0;
        added.at(
                atMs,
                promotes
                        ? new SiteAction.PromoteSite(survivors, gapMs, interruptions)
                        : new SiteAction.Recover(survivors, gapMs, interruptions));
        long doneMs = atMs + PREPARING_MS + (survivors.size() - 1) * gapMs;
        long startMs = atMs + PREPARING_MS;
        if (survivors.size() >= LEAST_NODES && chance.below(3) == 0) {
            // The last begins in a higher term than the others, answers clients, and is lost before they start.
            int last = survivors.getLast();
            added.at(atMs, new ClockAction.Jump(last, chance.between(1, MOST_CLOCK_AHEAD_MS)));
            added.at(doneMs, new LifeAction.Start(last));
            doneMs += added.timeouts(4, 10);
            startMs = doneMs;
            keepQuiet(atMs, doneMs);
            added.at(doneMs, new LifeAction.Wipe(last));
        }
        for (int node : survivors) {
            added.at(startMs, new LifeAction.Start(node));
        }
        if (chance.below(2) == 0) {
            added.at(atMs + added.timeouts(0, 16), new SiteAction.ReturnSite());
        }
        return doneMs;
    }

    /** No other fault begins in that time, and no node is started. */
    private void keepQuiet(long fromMs, long untilMs) {
        drop(timed -> timed.atMs() >= fromMs
                && timed.atMs() <= untilMs
                && (!timed.action().repairs() || timed.action() instanceof LifeAction.Start));
    }

    /** The machines return empty under new ids, and take over. */
    private void returnToFirstSite(long atMs, List<Integer> learners) {
        List<Integer> returned = Additions.range(FIRST_RETURNING, 1 + chance.below(3));
        returned.forEach(id -> added.at(atMs, new MemberAction.AddLearner(id)));
        long switchMs = atMs + added.timeouts(2, 6);
        added.at(switchMs, new MemberAction.Switch(returned));
        if (chance.below(2) == 0) {
            added.at(switchMs + added.timeouts(2, 6), new MemberAction.Change(List.of(), learners));
        }
    }

    /** The original has to do without that member, so all others keep their data and stay. */
    private Plan mistake() {
        drop(timed -> changesMembers(timed.action()) || timed.action().harms() != 0);
        int node = added.anyNode();
        if (chance.below(2) == 0) {
            added.at(lossMs, new LinkAction.Isolate(node));
            added.at(lossMs + added.timeouts(2, 12), new LinkAction.Reconnect());
        }
        // A simulated node keeps its address, so forcing a drill would change nothing.
        List<Intent> intents = List.of(Intent.REPLACE, Intent.UNCONFIRMED, Intent.DRILL);
        Intent intent = intents.get(chance.below(intents.size()));
        added.at(lossMs, new SiteAction.RecoverByMistake(node, intent, chance.below(2)), new LifeAction.Start(node));
        return added.addTo(plan);
    }

    /** The founders in a drawn order. They stay, and keep their data. The first lags from some time before the loss. */
    private List<Integer> withLaggingFounder() {
        drop(timed -> changesMembers(timed.action()) || timed.action().harms() != 0);
        withRemoteClients(true);
        List<Integer> order = added.shuffled(Additions.range(1, added.nodes));
        added.at(lossMs - added.timeouts(0, 3), new LinkAction.Isolate(order.getFirst()));
        return order;
    }

    /** Clients hear messages that the survivor lacks. They restart while they cannot reach it, and meanwhile it sends their sessions more. */
    private Plan resumedGateway() {
        List<Integer> order = withLaggingFounder();
        plan = plan.with(plan.parameters()
                .with(Parameter.SESSIONS, 1)
                .with(Parameter.MESSAGES, 1)
                .with(Parameter.CLIENT_RESTARTS, 1)
                .with(Parameter.REMOTE_PERCENT, 100)
                // For the broadcasts that come with evictions.
                .with(Parameter.EVICTED_PERCENT, 1));
        int survivor = order.getFirst();
        lose(order.subList(1, order.size()));
        long startMs = recover(lossMs + added.timeouts(2, 8), List.of(survivor), chance.below(2) == 0);
        for (int client = 1; client <= plan.parameters().get(Parameter.CLIENTS); client++) {
            added.at(lossMs, new LinkAction.OneWay(-client, survivor));
        }
        added.at(startMs + added.electionMs / 4, new LoadAction.Burst(survivor, 64, 1, 0));
        added.at(startMs + added.electionMs / 2, new LoadAction.Burst(survivor, 64, 1, 0));
        added.at(startMs + added.timeouts(0.5, 1.5), new LinkAction.Reconnect());
        return added.addTo(plan);
    }

    /** Two survivors are each recovered alone, within seconds. They run in turns, so that the clients of each meet the other. */
    private Plan twins() {
        List<Integer> order = withLaggingFounder();
        List<Integer> pair = added.shuffled(order.subList(0, 2));
        lose(order.subList(2, order.size()));
        long atMs = lossMs + PREPARING_MS + added.timeouts(0, 2);
        added.at(lossMs, new SiteAction.Recover(List.of(pair.getFirst()), 0, 0), new LifeAction.Start(pair.getLast()));
        added.at(atMs, new SiteAction.RecoverTwin(pair.getLast()), new LinkAction.Reconnect());
        keepQuiet(lossMs, atMs);
        for (int turn = chance.below(2); turn < 4; turn++) {
            added.at(atMs, new LifeAction.Start(pair.get(turn % 2)));
            added.at(atMs + added.timeouts(0, 2), new LifeAction.Crash(pair.get(1 - turn % 2)));
            atMs += added.timeouts(4, 8);
        }
        return added.addTo(plan);
    }

    /** Of three survivors, the one that lags is not started. The other two serve and are lost, it is recovered alone, and they return. */
    private Plan absentSurvivor() {
        List<Integer> order = withLaggingFounder();
        int absent = order.getFirst();
        List<Integer> present = List.copyOf(order.subList(1, LEAST_NODES));
        if (order.size() > LEAST_NODES) {
            lose(order.subList(LEAST_NODES, order.size()));
        }
        added.at(lossMs, new SiteAction.Recover(added.shuffled(order.subList(0, LEAST_NODES)), 0, 0));
        added.at(lossMs + PREPARING_MS, new LinkAction.Reconnect());
        present.forEach(id -> added.at(lossMs + PREPARING_MS, new LifeAction.Start(id)));
        long againMs = lossMs + PREPARING_MS + added.timeouts(3, 8);
        keepQuiet(lossMs, againMs);
        added.at(
                againMs,
                new SiteAction.LoseSite(present, drawHow()),
                new SiteAction.RecoverAbsent(absent),
                new LifeAction.Start(absent));
        added.at(againMs + added.timeouts(0, 12), new SiteAction.ReturnSite());
        return added.addTo(plan);
    }
}
