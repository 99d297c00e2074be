package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.PageCache;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * What a plan has of changes of members and leaders, and of nodes that end in the midst of one. Drawn apart from all else: a plan without
 * them is what it would be if there were none.
 *
 * <p>Whoever stays healthy remains a majority. Where disks may be damaged for good, only their nodes leave.
 */
final class MemberTrouble {
    private static final double SHARE = 0.35;
    private static final long MAX_GAP_MS = 8_000;
    private static final int MOST_JOINERS = 4;
    private static final int MOST_MEMBERS = 7;
    private static final int MOST_AT_ONCE = 3;
    private static final int NOBODY = 0;
    /** Within which a change is still under way. */
    private static final long SOON_MS = 1_500;

    private static final long MAX_AWAY_MS = 6_000;

    private final Chance chance;
    private final Plan plan;
    private final long endMs;
    private final boolean hasPowerCuts;
    private final TreeSet<Integer> damaged = new TreeSet<>();
    /** As they would be if every change came about. */
    private final List<Integer> members;
    /** Remote clients began with its address; nobody need stay when there are none. */
    private final int stays;

    private final List<Plan.Timed> actions = new ArrayList<>();
    private int lastId;

    MemberTrouble(Chance chance, Plan plan) {
        this.chance = chance;
        this.plan = plan;
        int nodes = plan.parameters().get(Parameter.NODES);
        lastId = nodes;
        members = new ArrayList<>(IntStream.rangeClosed(1, nodes).boxed().toList());
        stays = plan.parameters().get(Parameter.REMOTE_PERCENT) == 0 ? NOBODY : 1 + chance.below(nodes);
        endMs = SnapshotTrouble.endOf(plan.parameters(), plan.actions());
        hasPowerCuts = SnapshotTrouble.mayLosePower(plan.parameters(), plan.actions());
        plan.actions().forEach(timed -> damaged.add(damagedBy(timed.action())));
        damaged.remove(NOBODY);
    }

    /** The node whose data an action may damage for good; 0 for none. */
    static int damagedBy(Action action) {
        return switch (action) {
            case LifeAction.Wipe wipe -> wipe.node();
            case DiskAction.Corrupt corrupt -> corrupt.node();
            case DiskAction.DeleteSegment deleted -> deleted.node();
            case DiskAction.LoseSector lost -> lost.node();
            case DiskAction.MisdirectSector misdirected -> misdirected.node();
            default -> NOBODY;
        };
    }

    /** What is done beside all else; nothing in most plans. */
    List<Plan.Timed> draw() {
        plan.actions().forEach(this::returnWiped);
        if (chance.happens(SHARE)) {
            long gapMs = chance.between(500, MAX_GAP_MS);
            for (long atMs = gapMs; atMs < endMs; atMs += chance.between(1, 2 * gapMs)) {
                add(atMs, action());
                if (chance.below(2) == 0) {
                    interrupt(atMs + chance.between(0, SOON_MS));
                }
            }
        }
        return actions;
    }

    private void returnWiped(Plan.Timed timed) {
        if (timed.action() instanceof LifeAction.Wipe wipe) {
            add(timed.atMs() + chance.between(1, MAX_AWAY_MS), new LifeAction.ReturnEmpty(wipe.node()));
        }
    }

    private Action action() {
        return switch (chance.below(9)) {
            case 0, 1 -> {
                List<Integer> joiners = joiners(1);
                yield joiners.isEmpty() ? transfer() : new MemberAction.Add(joiners.getFirst());
            }
            case 2 -> {
                List<Integer> leavers = leavers(1);
                yield leavers.isEmpty() ? transfer() : new MemberAction.Remove(leavers.getFirst());
            }
            case 3, 4 -> {
                List<Integer> leavers = leavers(1);
                List<Integer> joiners = leavers.isEmpty() ? leavers : joiners(1);
                yield joiners.isEmpty() ? transfer() : new MemberAction.Replace(leavers.getFirst(), joiners.getFirst());
            }
            case 5 -> {
                List<Integer> leavers = leavers(MOST_AT_ONCE);
                yield new MemberAction.Change(joiners(MOST_AT_ONCE), leavers);
            }
            case 6 -> {
                List<Integer> leavers = leavers(1);
                yield new MemberAction.ChangeFrom(1 + chance.below(3) * chance.below(40), joiners(1), leavers);
            }
            default -> transfer();
        };
    }

    private Action transfer() {
        return new MemberAction.Transfer(chance.below(2) == 0 ? 0 : members.get(chance.below(members.size())));
    }

    /** Nodes that were never there. */
    private List<Integer> joiners(int most) {
        int room =
                Math.min(MOST_MEMBERS - members.size(), plan.parameters().get(Parameter.NODES) + MOST_JOINERS - lastId);
        List<Integer> joiners = new ArrayList<>();
        for (int i = Math.min(room, 1 + chance.below(most)); i > 0; i--) {
            joiners.add(++lastId);
        }
        members.addAll(joiners);
        return joiners;
    }

    /** Members of whom the cluster can do without. */
    private List<Integer> leavers(int most) {
        List<Integer> leavers = new ArrayList<>();
        for (int i = 1 + chance.below(most); i > 0; i--) {
            int member = members.get(chance.below(members.size()));
            boolean mayLeave = member != stays && (damaged.isEmpty() || damaged.contains(member));
            if (mayLeave && members.size() > 1) {
                members.remove(Integer.valueOf(member));
                leavers.add(member);
            }
        }
        return leavers;
    }

    /** The leader ends, the newest node, or both. */
    private void interrupt(long atMs) {
        int who = chance.below(3);
        if (who > 0) {
            add(atMs, new LifeAction.CrashLeader(chance.between(1, MAX_AWAY_MS)));
        }
        if (who < 2) {
            boolean isPowerCut = hasPowerCuts && chance.below(2) == 0;
            add(atMs, isPowerCut ? new LifeAction.PowerCut(lastId, PageCache.BY_CHANCE) : new LifeAction.Crash(lastId));
            add(atMs + chance.between(1, MAX_AWAY_MS), new LifeAction.Start(lastId));
        }
    }

    private void add(long atMs, Action action) {
        if (atMs < endMs) {
            actions.add(new Plan.Timed(atMs, action));
        }
    }
}
