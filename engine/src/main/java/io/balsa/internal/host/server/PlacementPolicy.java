package io.balsa.internal.host.server;

import io.balsa.internal.host.catalogue.Catalogue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses hosts for replicas. It uses what only this host knows, the health and the zones of the others, so its choices reach the catalogue
 * as arguments of commands. Shard thread.
 */
final class PlacementPolicy {
    /** Two hosts are in balance if their replicas differ by at most one in so many. */
    private static final int TOLERANCE_DIVISOR = 20;

    private final Catalogue catalogue;
    private final HostLinks hosts;
    private int rotation;

    record Move(int groupId, int source, int target) {}

    PlacementPolicy(Catalogue catalogue, HostLinks hosts) {
        this.catalogue = catalogue;
        this.hosts = hosts;
    }

    /**
     * The hosts among which the catalogue picks the emptiest for a new group: running ones before drained and absent ones, and one of each
     * zone before a second. The hosts of a zone take turns, because many groups may be created before the catalogue counts the first.
     */
    List<Integer> candidates(List<Integer> members, int replicas) {
        List<Integer> left = new ArrayList<>(
                members.stream().filter(catalogue::takesReplicas).toList());
        Comparator<Integer> byTurn = Comparator.comparingInt(host -> turnInZone(host, members));
        rotation++;
        Collections.rotate(left, rotation);
        left.sort(byTurn);
        List<Integer> chosen = new ArrayList<>();
        while (!left.isEmpty()) {
            int next = Collections.min(
                    left, Comparator.comparingInt(this::unfitness).thenComparingInt(host -> inZoneOf(host, chosen)));
            if (chosen.size() >= replicas && (unfitness(next) > 0 || inZoneOf(next, chosen) > 0)) {
                break;
            }
            chosen.add(next);
            left.remove(Integer.valueOf(next));
        }
        return members.stream().filter(chosen::contains).toList();
    }

    private int turnInZone(int host, List<Integer> members) {
        return Math.floorMod(
                inZoneOf(host, members.subList(0, members.indexOf(host))) + rotation, inZoneOf(host, members));
    }

    private int unfitness(int host) {
        return (hosts.isFit(host) && !hosts.refusesReplicas(host) ? 0 : 2) + (catalogue.isDrained(host) ? 1 : 0);
    }

    /** A move off a host that is evacuated or no member; null if there is none, or no target for it. */
    @Nullable
    Move evacuation(Catalogue.Entry group, List<Integer> members, List<Integer> targets) {
        for (int source : group.hosts()) {
            if (catalogue.moves().isEvacuated(source) || !members.contains(source)) {
                return moveOff(group, source, targets);
            }
        }
        return null;
    }

    /** A move off the host on which a new replica has failed: back to where it came from, or else to another target; null for neither. */
    @Nullable
    Move retreat(Catalogue.Entry group, int failed, List<Integer> targets) {
        int groupId = group.spec().id();
        for (int origin : catalogue.moves().sourcesOf(groupId).reversed()) {
            if (hosts.isUp(origin) && !hosts.refusesReplicas(origin) && catalogue.mayMove(group, failed, origin)) {
                return new Move(groupId, failed, origin);
            }
        }
        return moveOff(group, failed, targets);
    }

    private @Nullable Move moveOff(Catalogue.Entry group, int source, List<Integer> targets) {
        return targets.stream()
                .filter(target -> catalogue.mayMove(group, source, target))
                .min(Comparator.comparingInt(this::unfitness)
                        .thenComparingInt(target -> -zoneGain(group, source, target))
                        .thenComparingInt(catalogue::replicasOn))
                .map(target -> new Move(group.spec().id(), source, target))
                .orElse(null);
    }

    /** A move that spreads a group over more zones, or evens out two hosts without the reverse; null for none. */
    @Nullable
    Move improvement(Catalogue.Entry group, List<Integer> targets) {
        List<Move> moves = new ArrayList<>();
        for (int target : targets) {
            if (catalogue.moves().mayBalance(group.spec().id())) {
                group.hosts().stream()
                        .filter(source -> catalogue.mayMove(group, source, target) && improves(group, source, target))
                        .forEach(source -> moves.add(new Move(group.spec().id(), source, target)));
            }
        }
        return moves.stream()
                .max(Comparator.<Move>comparingInt(move -> zoneGain(group, move.source(), move.target()))
                        .thenComparingInt(move -> balanceGain(group, move)))
                .orElse(null);
    }

    private boolean improves(Catalogue.Entry group, int source, int target) {
        int zoneGain = zoneGain(group, source, target);
        int replicas = catalogue.replicasOn(source);
        return zoneGain > 0
                || (zoneGain == 0
                        && replicas - catalogue.replicasOn(target) > Math.max(1, replicas / TOLERANCE_DIVISOR));
    }

    /** The preference for leadership moves with its replica, and decides between hosts that are about equally full. */
    private int balanceGain(Catalogue.Entry group, Move move) {
        int gain = catalogue.replicasOn(move.source()) - catalogue.replicasOn(move.target());
        if (move.source() != group.hosts().getFirst()) {
            return gain;
        }
        return gain + (catalogue.leadersOn(move.source()) > catalogue.leadersOn(move.target()) + 1 ? 2 : -2);
    }

    /** With how many fewer replicas of its group the moved one shares a zone. */
    private int zoneGain(Catalogue.Entry group, int source, int target) {
        return hosts.zoneOf(source) == hosts.zoneOf(target)
                ? 0
                : inZoneOf(source, group.hosts()) - 1 - inZoneOf(target, group.hosts());
    }

    private int inZoneOf(int host, List<Integer> among) {
        int count = 0;
        for (int other : among) {
            count += hosts.zoneOf(other) == hosts.zoneOf(host) ? 1 : 0;
        }
        return count;
    }
}
