package io.balsa.simulator.nemesis;

import io.balsa.simulator.machine.Chance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Draws plans. Each plan has some kinds of calamities and not others, and its own pace: a mix of everything in every plan would
 * hide what needs calm in one place and trouble in another (Groce et al., "Swarm Testing").
 */
public final class Nemesis {
    private static final int PARAMETERS = 1;
    private static final int CALAMITIES = 2;
    private static final int SNAPSHOTS = 1 << 8;
    private static final int LOST_SNAPSHOTS = SNAPSHOTS + 64;
    private static final int SNAPSHOT_LOSS = SNAPSHOTS + 65;
    private static final int PAUSES = SNAPSHOTS + 73;
    private static final int SLOW_TRANSFERS = SNAPSHOTS + 92;
    private static final int MEMBERS = 1 << 9;
    private static final int SESSIONS = 1 << 10;
    private static final int LEASES = 1 << 11;
    private static final int MESSAGES = 1 << 12;
    private static final int READMISSIONS = 1 << 13;
    private static final int LEARNERS = 1 << 14;
    private static final int EXPIRY = 1 << 15;
    private static final int PROVISIONING = 1 << 16;
    private static final int UPGRADE = PROVISIONING + 8_000;
    private static final int RECOVERY = PROVISIONING + 80;
    private static final int STANDBY = PROVISIONING + 8_100;
    private static final int SLOWNESS = PROVISIONING + 75;
    private static final int MISTYPED_ADDRESSES = 1 << 20;
    private static final int NARROW_LINKS = 1 << 24;
    private static final int JOURNALS = (1 << 24) + 4343;
    private static final int CLOCKS = 1 << 27;
    private static final int BATCHES = 1 << 28;
    private static final int STREAMS = 61 << 20;
    private static final int ORDER = 60 << 20;
    private static final int FEED = 5_201;
    private static final int CLIENT_RESTARTS = 1 << 22;
    private static final int DIVERGENCES = 48 << 20;
    private static final int DISPUTES = (55 << 20) + 70;
    private static final int LONG_OUTPUT = (53 << 20) + 0;
    private static final int EVICTIONS = 78 << 20;
    private static final int ROUNDS = (79 << 20) + 34;
    private static final int FULL_DISKS = 46 << 20;
    private static final int REPAIRS = 50 << 20;
    private static final long MIN_GAP_MS = 100;
    private static final long MAX_GAP_MS = 6_000;
    /** Of the plans with a minority, those in which something stays wrong before all is healed. */
    private static final double STANDING_SHARE = 0.5;

    private static final double PACED_SHARE = 0.3;

    /** In plans with TLS, because only remote clients have certificates. */
    private static final int LEAST_REMOTE_PERCENT = 60;

    private static final int NODES_OF_HALF_THE_PLANS = 3;
    private static final int[] OTHER_NODES = {1, 2, 4, 5, 5, 6, 7};

    private Nemesis() {}

    /** The plan of a seed. */
    public static Plan draw(long seed) {
        Chance chance = new Chance(seed).branch(CALAMITIES);
        int nodes = chance.below(2) == 0 ? NODES_OF_HALF_THE_PLANS : OTHER_NODES[chance.below(OTHER_NODES.length)];
        return draw(seed, nodes);
    }

    /** The plan of a seed, without snapshots and what goes wrong with them: every log is kept whole. */
    public static Plan drawWholeLogs(long seed) {
        return drawWholeLogs(seed, draw(seed).parameters().get(Parameter.NODES));
    }

    /** The plan of a seed, in which the members stay the same. */
    public static Plan drawFixedMembers(long seed) {
        return drawFixedMembers(seed, draw(seed).parameters().get(Parameter.NODES));
    }

    /** The plan of a seed for a cluster of that many nodes, at first. */
    public static Plan draw(long seed, int nodes) {
        Plan plan = DivergenceTrouble.draw(new Chance(seed).branch(DIVERGENCES), drawUnchecked(seed, nodes));
        plan = DisputeTrouble.draw(new Chance(seed).branch(DISPUTES), plan);
        plan = LongOutput.draw(new Chance(seed).branch(LONG_OUTPUT), plan);
        plan = Letters.drawEvictions(new Chance(seed).branch(EVICTIONS), plan);
        plan = withPacedRounds(plan, new Chance(seed).branch(ROUNDS));
        plan = plan.and(new RepairTrouble(new Chance(seed).branch(REPAIRS), plan).draw());
        return SlowTransfers.draw(new Chance(seed).branch(SLOW_TRANSFERS), plan);
    }

    /** The plan of a seed with a dispute that the operator ends, if it has snapshots and several nodes. */
    public static Plan drawWithDispute(long seed) {
        Plan plan = draw(seed);
        boolean hasOne = plan.actions().stream().anyMatch(timed -> timed.action() instanceof LifeAction.ResolveDispute);
        return hasOne ? plan : DisputeTrouble.addTo(new Chance(seed).branch(DISPUTES), plan);
    }

    /** The plan of a seed whose snapshots, if it has any, pause applying. */
    public static Plan drawWithPauses(long seed) {
        return SnapshotTrouble.withPauses(new Chance(seed).branch(PAUSES), draw(seed));
    }

    private static Plan drawUnchecked(long seed, int nodes) {
        Plan plan =
                SnapshotTrouble.withLosses(new Chance(seed).branch(LOST_SNAPSHOTS), drawLastingSessions(seed, nodes));
        plan = plan.and(MemberMistakes.draw(new Chance(seed).branch(MISTYPED_ADDRESSES), plan));
        plan = withProvisioningMistake(plan, new Chance(seed).branch(PROVISIONING));
        plan = withUpgrade(plan, new Chance(seed).branch(UPGRADE));
        plan = withRecovery(plan, new Chance(seed).branch(RECOVERY));
        plan = withStandby(plan, new Chance(seed).branch(STANDBY));
        plan = withSlowness(plan, new Chance(seed).branch(SLOWNESS));
        plan = withFeed(plan, new Chance(seed).branch(FEED));
        boolean hasSessions = plan.parameters().get(Parameter.SESSIONS) != 0;
        plan = hasSessions ? withShortSessions(plan, new Chance(seed).branch(EXPIRY)) : plan;
        int streams = hasSessions ? new Chance(seed).branch(STREAMS).below(2) : 0;
        plan = plan.with(plan.parameters().with(Parameter.STREAMS, streams));
        plan = new BatchTrouble(new Chance(seed).branch(BATCHES), plan).draw();
        plan = plan.and(NarrowLinks.draw(new Chance(seed).branch(NARROW_LINKS), plan));
        plan = plan.and(JournalTrouble.draw(new Chance(seed).branch(JOURNALS), plan));
        plan = new ClockTrouble(new Chance(seed).branch(CLOCKS), plan).draw();
        plan = plan.and(FullDisks.draw(new Chance(seed).branch(FULL_DISKS), plan));
        plan = plan.and(SnapshotLoss.draw(new Chance(seed).branch(SNAPSHOT_LOSS), plan));
        plan = withClientRestarts(plan, new Chance(seed).branch(CLIENT_RESTARTS));
        return OrderTrouble.draw(new Chance(seed).branch(ORDER), plan);
    }

    private static Plan withStandby(Plan plan, Chance chance) {
        return plan.with(plan.parameters().with(Parameter.STANDBY, chance.below(12) == 0 ? 1 : 0));
    }

    private static Plan withPacedRounds(Plan plan, Chance chance) {
        return chance.happens(PACED_SHARE)
                ? plan.with(plan.parameters().with(Parameter.SYNC_DELAY_US, Parameter.SYNC_DELAY_US.draw(chance)))
                : plan;
    }

    /** In one of three plans that have sessions and remote clients. */
    private static Plan withClientRestarts(Plan plan, Chance chance) {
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

    /** The plan of a seed with TLS, which most runs switch on under load. */
    public static Plan drawWithIdentities(long seed) {
        Plan plan = draw(seed);
        int remotePercent = Math.max(LEAST_REMOTE_PERCENT, plan.parameters().get(Parameter.REMOTE_PERCENT));
        return plan.with(plan.parameters()
                .with(Parameter.IDENTITIES, seed % 3 == 0 ? 2 : 1)
                .with(Parameter.CLIENT_RESTARTS, 0)
                .with(Parameter.REMOTE_PERCENT, remotePercent));
    }

    /** The plan of a seed, in which sessions last as long as by default. */
    public static Plan drawLastingSessions(long seed) {
        return drawLastingSessions(seed, draw(seed).parameters().get(Parameter.NODES));
    }

    private static Plan drawLastingSessions(long seed, int nodes) {
        Plan plan = drawFixedMembers(seed, nodes);
        int sessions = new Chance(seed).branch(SESSIONS).below(3) == 0 ? 0 : 1;
        int messages = sessions == 1 && new Chance(seed).branch(MESSAGES).below(3) == 0 ? 1 : 0;
        plan = plan.with(plan.parameters().with(Parameter.SESSIONS, sessions).with(Parameter.MESSAGES, messages))
                .and(new MemberTrouble(new Chance(seed).branch(MEMBERS), plan).draw());
        plan = new LeaseTrouble(new Chance(seed).branch(LEASES), plan).draw();
        plan = plan.and(new ReadmissionTrouble(new Chance(seed).branch(READMISSIONS), plan).draw());
        return plan.and(new LearnerTrouble(new Chance(seed).branch(LEARNERS), plan).draw());
    }

    /** In one plan of six. */
    private static Plan withFeed(Plan plan, Chance chance) {
        int feed = chance.below(6) == 0 ? 1 + chance.below(3) / 2 : 0;
        int events = feed == 0 ? 0 : chance.below(3);
        return plan.with(plan.parameters().with(Parameter.FEED, feed).with(Parameter.FEED_EVENTS, events));
    }

    /** In one plan of six. */
    private static Plan withRecovery(Plan plan, Chance chance) {
        return plan.with(plan.parameters().with(Parameter.RECOVERY, chance.below(6) == 0 ? 1 : 0));
    }

    /** In one plan of eight. */
    private static Plan withSlowness(Plan plan, Chance chance) {
        return plan.with(plan.parameters().with(Parameter.SLOWNESS, chance.below(8) == 0 ? 1 + chance.below(2) : 0));
    }

    /** In one plan of twelve. */
    private static Plan withUpgrade(Plan plan, Chance chance) {
        return plan.with(plan.parameters().with(Parameter.UPGRADE, chance.below(12) == 0 ? 1 : 0));
    }

    /** In one plan of four. */
    private static Plan withProvisioningMistake(Plan plan, Chance chance) {
        int mistake = chance.below(4) == 0 ? 1 + chance.below(Parameter.PROVISIONING.most()) : 0;
        return plan.with(plan.parameters().with(Parameter.PROVISIONING, mistake));
    }

    /** In one plan of three a session ends after a few election timeouts, so that it does while its client is cut off or waits for a leader. */
    private static Plan withShortSessions(Plan plan, Chance chance) {
        if (chance.below(3) != 0) {
            return plan;
        }
        long electionMs = plan.parameters().get(Parameter.ELECTION_MS);
        long sessionMs = Math.min(chance.between(2 * electionMs, 12 * electionMs), Parameter.SESSION_MS.most());
        return plan.with(plan.parameters().with(Parameter.SESSION_MS, (int) sessionMs));
    }

    private static Plan drawFixedMembers(long seed, int nodes) {
        Plan plan = drawWholeLogs(seed, nodes);
        Chance chance = new Chance(seed).branch(SNAPSHOTS);
        SnapshotTrouble trouble = new SnapshotTrouble(chance, plan.parameters(), plan.actions());
        return plan.with(trouble.parameters()).and(trouble.actions());
    }

    private static Plan drawWholeLogs(long seed, int nodes) {
        Chance root = new Chance(seed);
        Parameters parameters = Parameters.draw(root.branch(PARAMETERS)).with(Parameter.NODES, nodes);
        Chance chance = root.branch(CALAMITIES + nodes);
        Set<Calamity> kinds = kinds(chance, parameters);
        Draft draft = new Draft(chance, parameters, kinds);
        long gapMs = draft.between(MIN_GAP_MS, MAX_GAP_MS);
        List<Calamity> choice = new ArrayList<>(kinds);
        if (!choice.isEmpty()) {
            for (long atMs = 0; atMs < draft.endMs(); atMs += chance.between(1, 2 * gapMs)) {
                draft.moveTo(atMs);
                choice.get(chance.below(choice.size())).strike(draft);
            }
        }
        if (draft.hasFaultyDisk() && chance.happens(STANDING_SHARE)) {
            StandingFault.strike(draft);
        }
        List<Plan.Timed> actions = draft.actions();
        actions.sort(Comparator.comparingLong(Plan.Timed::atMs));
        return new Plan(seed, parameters, actions);
    }

    private static Set<Calamity> kinds(Chance chance, Parameters parameters) {
        Set<Calamity> kinds = EnumSet.noneOf(Calamity.class);
        for (Calamity calamity : Calamity.values()) {
            if (chance.happens(calamity.share())) {
                kinds.add(calamity);
            }
        }
        if (parameters.get(Parameter.PAGE_CACHE) != 0) {
            kinds.removeAll(Calamity.NEED_FSYNC);
        }
        return kinds;
    }
}
