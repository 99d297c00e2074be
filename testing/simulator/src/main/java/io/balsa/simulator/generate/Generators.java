package io.balsa.simulator.generate;

import static io.balsa.simulator.generate.Generator.exclusive;
import static io.balsa.simulator.generate.Generator.of;
import static io.balsa.simulator.generate.Generator.pinned;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Draws the plan of a seed: its {@link Calamities}, and then each generator of the list that the seed draws, in their order. */
public final class Generators {
    /** The last generator before the members change. */
    public static final String FIXED_MEMBERS = "snapshots";
    /** The last before sessions expire, and before bursts. */
    public static final String LASTING_SESSIONS = "learners";
    /** The last before priorities, upgrades and recoveries. */
    public static final String ONE_HISTORY = "slow-transfers";

    private static final List<Generator> ALL = List.of(
            pinned(FIXED_MEMBERS, 256, SnapshotTrouble::addTo),
            pinned("sessions", 1 << 10, FeatureChoice::withSessions),
            pinned("messages", 1 << 12, FeatureChoice::withMessages),
            pinned("members", 1 << 9, (chance, plan) -> plan.and(new MemberTrouble(chance, plan).draw())),
            pinned("leases", 1 << 11, (chance, plan) -> new LeaseTrouble(chance, plan).draw()),
            pinned("readmissions", 1 << 13, (chance, plan) -> plan.and(new ReadmissionTrouble(chance, plan).draw())),
            pinned(LASTING_SESSIONS, 1 << 14, (chance, plan) -> plan.and(new LearnerTrouble(chance, plan).draw())),
            pinned("deleted-snapshots", 320, SnapshotTrouble::withLosses),
            pinned("mistyped-addresses", 1 << 20, (chance, plan) -> plan.and(MemberMistakes.draw(chance, plan))),
            pinned("provisioning", 1 << 16, FeatureChoice::withProvisioningMistake),
            pinned("feed", 5_201, FeatureChoice::withFeed),
            pinned("short-sessions", 1 << 15, FeatureChoice::withShortSessions),
            pinned("streams", 61 << 20, FeatureChoice::withStreams),
            pinned("bursts", 1 << 28, (chance, plan) -> new BatchTrouble(chance, plan).draw()),
            pinned("narrow-links", 1 << 24, (chance, plan) -> plan.and(NarrowLinks.draw(chance, plan))),
            pinned("journals", (1 << 24) + 4343, (chance, plan) -> plan.and(JournalTrouble.draw(chance, plan))),
            pinned("clocks", 1 << 27, (chance, plan) -> new ClockTrouble(chance, plan).draw()),
            pinned("full-disks", 46 << 20, (chance, plan) -> plan.and(FullDisks.draw(chance, plan))),
            pinned("lost-snapshots", 321, (chance, plan) -> plan.and(SnapshotLoss.draw(chance, plan))),
            pinned("client-restarts", 1 << 22, FeatureChoice::withClientRestarts),
            pinned("order", 60 << 20, OrderTrouble::draw),
            pinned("divergences", 48 << 20, DivergenceTrouble::draw),
            pinned("disputes", (55 << 20) + 70, DisputeTrouble::draw),
            pinned("long-output", 53 << 20, FeatureChoice::withLongOutput),
            pinned("evictions", 78 << 20, FeatureChoice::withEvictions),
            pinned("paced-rounds", (79 << 20) + 34, FeatureChoice::withPacedRounds),
            pinned("repairs", 50 << 20, (chance, plan) -> plan.and(new RepairTrouble(chance, plan).draw())),
            pinned(ONE_HISTORY, 348, SlowTransfers::draw),
            new Generator("pauses", 0.05, 329, false, SnapshotTrouble::withPauses),
            of("catch-up-limit", 0.15, FeatureChoice::withCatchUpLimit),
            of("priorities", 0.2, FeatureChoice::withPriorities),
            of("one-way-links", 0.1, LeaderTrouble::withOneWayLinks),
            of("slow-applying", 0.08, LeaderTrouble::withSlowApplying),
            of("short-terms", 0.04, LeaderTrouble::withShortTerms),
            of("upgrade", 0.1, UpgradeTrouble::draw),
            exclusive("recovery", 0.12, SiteTrouble::withRecovery),
            exclusive("promotion", 0.12, SiteTrouble::withPromotion),
            exclusive("mistaken-recovery", 0.05, SiteTrouble::withMistake),
            exclusive("long-replay", 0.03, Conditions::longReplay),
            exclusive("slow-disks", 0.03, Conditions::slowDisks),
            exclusive("conditions", 0.07, Conditions::constant),
            exclusive("resumed-gateway", 0.04, SiteTrouble::withResumedGateway),
            exclusive("twin-recoveries", 0.04, SiteTrouble::withTwins),
            exclusive("absent-survivor", 0.04, SiteTrouble::withAbsentSurvivor),
            of("port-hints", 0.3, PortHints::draw),
            of("spare-links", 0.6, FeatureChoice::withSpareLinks),
            of("mixed-limits", 0.1, LimitTrouble::draw),
            exclusive("rollouts", 0.04, Rollouts::draw),
            exclusive("lasting-overload", 0.055, Overloads::draw),
            of("empty-majority", 0.08, FeatureChoice::withEmptyMajority),
            exclusive("spreading-state", 0.03, SpreadTrouble::withNewMembers),
            exclusive("open-dispute", 0.02, SpreadTrouble::withOpenDispute),
            exclusive("foreign-cursor", 0.04, Generators::withForeignCursor),
            of("changed-rule", 0.15, GuardTrouble::withChangedRules),
            of("dropped-results", 0.12, FeatureChoice::withDroppedResults),
            exclusive("absent-witness", 0.02, SpreadTrouble::withAbsentWitness),
            exclusive("costly-timers", 0.02, CostlyTimers::draw),
            exclusive("stuck-readers", 0.015, StuckReaders::draw),
            of("events", 0.12, EventTrouble::draw),
            of("message-bursts", 0.3, MessageTrouble::draw),
            of("restored-feed", 0.08, FeatureChoice::withRestoredFeed),
            of("rollbacks", 0.08, RollbackTrouble::draw));

    private static final int ONLY_SNAPSHOT_BYTES = 8_192;

    private Generators() {}

    public static List<String> names() {
        return ALL.stream().map(Generator::name).toList();
    }

    /** The plan of a seed. */
    public static Plan draw(long seed) {
        return draw(seed, Calamities.drawNodes(seed));
    }

    /** The plan of a seed for a cluster of that many nodes, at first. */
    public static Plan draw(long seed, int nodes) {
        return apply(drawnBy(seed, null), Calamities.draw(seed, nodes));
    }

    /** The plan of a seed before all generators: every log is kept whole. */
    public static Plan drawWholeLogs(long seed) {
        return Calamities.draw(seed, Calamities.drawNodes(seed));
    }

    /** The plan of a seed without the generators after that one. */
    public static Plan drawUpTo(String last, long seed) {
        return drawUpTo(last, seed, Calamities.drawNodes(seed));
    }

    private static Plan drawUpTo(String last, long seed, int nodes) {
        List<Generator> first = ALL.subList(0, ALL.indexOf(named(last)) + 1);
        return apply(drawnBy(seed, null).stream().filter(first::contains).toList(), Calamities.draw(seed, nodes));
    }

    /** The plan that a seed has if it draws that generator. */
    public static Plan drawWith(String name, long seed) {
        return apply(drawnBy(seed, named(name)), drawWholeLogs(seed));
    }

    /** A plan with {@link #ONE_HISTORY}, and a dispute that the operator ends, if it has snapshots and several nodes. */
    public static Plan drawWithDispute(long seed) {
        Plan plan = drawUpTo(ONE_HISTORY, seed);
        boolean hasOne = plan.actions().stream().anyMatch(timed -> timed.action() instanceof LifeAction.ResolveDispute);
        return hasOne ? plan : DisputeTrouble.addTo(new Chance(seed).branch(named("disputes").stream()), plan);
    }

    /** A plan with {@link #ONE_HISTORY} whose snapshots, if it has any, pause applying. */
    public static Plan drawWithPauses(long seed) {
        return named("pauses").addTo(drawUpTo(ONE_HISTORY, seed));
    }

    /** A plan with {@link #ONE_HISTORY} and TLS, which most runs switch on under load. */
    public static Plan drawWithIdentities(long seed) {
        return drawWithIdentities(seed, Calamities.drawNodes(seed));
    }

    /** Replaces the plan, because only one with TLS has names. */
    private static Plan withForeignCursor(Chance chance, Plan drawn) {
        return GuardTrouble.withCursorOfAnotherName(
                chance, drawWithIdentities(drawn.seed(), drawn.parameters().get(Parameter.NODES)));
    }

    private static Plan drawWithIdentities(long seed, int nodes) {
        Plan plan = drawUpTo(ONE_HISTORY, seed, nodes);
        int remotePercent =
                Math.max(FeatureChoice.LEAST_REMOTE_PERCENT, plan.parameters().get(Parameter.REMOTE_PERCENT));
        return plan.with(plan.parameters()
                .with(Parameter.IDENTITIES, seed % 3 == 0 ? 2 : 1)
                .with(Parameter.CLIENT_RESTARTS, 0)
                .with(Parameter.REMOTE_PERCENT, remotePercent));
    }

    /** A plan that has only what one generator adds to a healthy cluster of three to five under load. */
    public static Plan drawOnly(String name, long seed) {
        Parameters parameters = Parameters.SIMPLEST
                .with(Parameter.NODES, Math.clamp(Calamities.drawNodes(seed), 3, 5))
                .with(Parameter.SAFETY_MS, Parameter.SAFETY_MS.least())
                .with(Parameter.SESSIONS, 1)
                .with(Parameter.SEGMENT_BYTES, Parameter.SEGMENT_BYTES.least())
                .with(Parameter.SNAPSHOT_LOG_BYTES, ONLY_SNAPSHOT_BYTES);
        return named(name).addTo(new Plan(seed, parameters, List.of()));
    }

    /** @param forced is drawn in any case; null for none */
    private static List<Generator> drawnBy(long seed, @Nullable Generator forced) {
        List<Generator> drawn = new ArrayList<>();
        boolean hasExclusive = forced != null && forced.isExclusive();
        for (Generator generator : ALL) {
            if (generator.equals(forced) || (generator.isDrawn(seed) && !(hasExclusive && generator.isExclusive()))) {
                drawn.add(generator);
                hasExclusive |= generator.isExclusive();
            }
        }
        return drawn;
    }

    private static Plan apply(List<Generator> generators, Plan first) {
        Plan plan = first;
        for (Generator generator : generators) {
            plan = generator.addTo(plan);
        }
        return plan;
    }

    private static Generator named(String name) {
        return ALL.stream()
                .filter(generator -> generator.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("there is no generator '" + name + "'; there are " + names()));
    }
}
