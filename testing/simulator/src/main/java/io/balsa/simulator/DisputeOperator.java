package io.balsa.simulator;

import io.balsa.api.Member;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.divergence.Resolution;
import io.balsa.internal.divergence.ResolveReply;
import io.balsa.internal.wire.Decision;
import io.balsa.simulator.machine.Incarnation;
import io.balsa.simulator.machine.SimTransport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.agrona.collections.IntHashSet;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes the requests of {@code balsa dispute resolve}, and records what was asked for and confirmed.
 *
 * @hidden Internal, not part of the API.
 */
public final class DisputeOperator {
    private static final Duration REPEAT = Duration.ofMillis(50);
    private static final Duration RETRY = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final int LOOKS_BEFORE_NAMING = 3;

    private final Simulation simulation;
    private final IntHashSet named = new IntHashSet();
    private final WitnessedCopies witnessedCopies = new WitnessedCopies();
    /** By node: the index of the last snapshot with a witness that a requested one was to displace, or the last that a full disk purged. */
    private final Long2LongHashMap displaced = new Long2LongHashMap(-1);

    private List<Node> lost = List.of();
    private BiPredicate<Node, Node> isCutOff = (_, _) -> false;
    private @Nullable DisputeOperator ofCatalogue;
    /** How many looks in a row have found a node that waits for a witness in vain. */
    private int witnessLooks;

    private @Nullable Node chosen;
    private Decision confirmed = Decision.NONE;
    private boolean isWrongStateNamed;
    /** Whether both states were named, or a fault followed a request. Then either state may remain. */
    private boolean isAmbiguous;

    private int running;
    private boolean isWatching;

    DisputeOperator(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Runs the command, and again if it is refused, for some seconds. {@code then} runs if the node confirms it. */
    public void resolve(Node node, Runnable then) {
        simulation.note("the operator names node %d to end a dispute", node.id());
        running++;
        request(node, ResolveReply.QUERY, simulation.nowNs() + TIMEOUT.toNanos(), then);
    }

    private void request(Node node, long token, long deadlineNs, Runnable then) {
        if (simulation.nowNs() >= deadlineNs) {
            running--;
            return;
        }
        ResolveReply reply = send(node, token);
        if (reply == null || reply.step() == ResolveReply.Step.REFUSED) {
            simulation.in(RETRY, () -> request(node, ResolveReply.QUERY, deadlineNs, then));
        } else if (token == ResolveReply.QUERY) {
            simulation.in(REPEAT, () -> request(node, reply.token(), deadlineNs, then));
        } else if (reply.step() == ResolveReply.Step.WAITING) {
            onNamed(node);
            simulation.in(REPEAT, () -> request(node, token, deadlineNs, then));
        } else {
            simulation.note("node %d confirms that its state is chosen", node.id());
            onNamed(node);
            chosen = node;
            confirmed = reply.followed();
            running--;
            watch();
            then.run();
        }
    }

    private @Nullable ResolveReply send(Node node, long token) {
        Resolution resolution = resolutionOf(node);
        if (resolution == null || !node.isUp() || node.isPaused()) {
            return null;
        }
        ResolveReply reply = resolution.onRequest(token);
        node.host().giveTurn();
        if (!reply.reason().isEmpty()) {
            simulation.tell(() -> node + " answers the operator: " + reply.reason());
        }
        return reply;
    }

    private void onNamed(Node node) {
        isAmbiguous |= !named.isEmpty() && isWrongStateNamed != Divergences.hasWrongState(node);
        isWrongStateNamed = Divergences.hasWrongState(node);
        named.add(node.id());
    }

    /** From now on, acts if a dispute keeps a member from catching up, as docs/divergence.md advises. */
    void watch() {
        if (!isWatching) {
            isWatching = true;
            watch(0);
        }
    }

    private void watch(int earlierLooks) {
        Node leader = simulation.nodes().stream()
                .filter(node -> node.isUp() && simulation.nodes().stream().anyMatch(other -> isStranded(other, node)))
                .findFirst()
                .orElse(null);
        int looks = leader == null || isRunning() ? 0 : earlierLooks + 1;
        if (leader != null && looks >= LOOKS_BEFORE_NAMING) {
            if (simulation.nodes().stream().anyMatch(member -> hasChosenStateAlone(member, leader))) {
                simulation.judgements.reach("the operator replaces a chosen member that fell behind");
            }
            intervene(leader, looks == LOOKS_BEFORE_NAMING);
        }
        simulation.in(RETRY, () -> watch(looks));
    }

    /** Names a right state if it can. The checker {@code DisputedLogKept} makes sure that it is not the engine's fault if it cannot. */
    private void intervene(Node leader, boolean isFirstAttempt) {
        List<Node> current = Stream.concat(Stream.of(leader), simulation.nodes().stream())
                .filter(node -> node.isUp() && node.leaderId() == leader.id() && !Divergences.isFenced(node))
                .filter(node -> node.appliedIndex() >= leader.firstIndex() - 1 && !isStranded(node, leader))
                .toList();
        Optional<Node> right =
                current.stream().filter(Divergences::hasRightState).findFirst();
        Optional<Node> withEntries = current.stream()
                .filter(node -> !node.equals(leader)
                        && simulation.nodes().stream()
                                .anyMatch(member -> isStranded(member, leader)
                                        && Divergences.hasRightState(member)
                                        && node.firstIndex() <= member.commitIndex()))
                .findFirst();
        if (right.isPresent()) {
            if (Divergences.hasDiverged(leader)) {
                simulation.judgements.reach("the operator overrules a wrong leader");
            }
            resolve(right.get(), () -> {});
        } else if (withEntries.isPresent() && isFirstAttempt) {
            leader.transferLeadership(withEntries.get().id(), RETRY);
        } else if (simulation.nodes().stream()
                .noneMatch(node -> !node.isUp() && Divergences.isOpponent(leader, node.id()))) {
            // The other side is started first.
            simulation.judgements.reach("no member with the right state can be named");
            resolve(leader, () -> {});
        }
    }

    /**
     * From now on, names a node that asks for it in its log, because no member can be the witness of its snapshot. While one can, or is down, the
     * operator only waits, and a member that does not catch up fails the run.
     */
    void watchWitnesses() {
        simulation.observe(new StepObserver() {
            @Override
            public void afterStep(Simulation watched, Step step) {
                witnessedCopies.onSent(step.sent());
            }

            @Override
            public boolean skipsQuietSteps() {
                return true;
            }
        });
        simulation.observe(new NodeObserver() {
            @Override
            public void onRestore(Node node, long index) {
                witnessedCopies.onRestore(
                        node.id(), node.history(), index, node.host().isUp());
            }
        });
        keepLookingForWitnesses();
    }

    /**
     * From now on, does the same for the catalogue of this group's hosts. That takes no steps of its own.
     *
     * @param lostHosts as for {@link #onLost}
     */
    public void watchCatalogue(Simulation catalogue, List<Node> lostHosts) {
        ofCatalogue = catalogue.divergences.operator;
        ofCatalogue.onLost(catalogue.nodes().stream()
                .filter(node -> lostHosts.stream().anyMatch(host -> host.id() == node.id()))
                .toList());
    }

    /** These nodes have lost their data, and cannot return until the others commit. */
    public void onLost(List<Node> nodes) {
        lost = nodes;
    }

    /** A fault lasts until the others commit. The test says whether it keeps a member from a sender of snapshots. */
    public void onLastingFault(BiPredicate<Node, Node> test) {
        isCutOff = test;
        if (ofCatalogue != null) {
            ofCatalogue.onLastingFault((member, sender) -> simulation.nodes().stream()
                    .filter(host -> host.id() == member.id())
                    .anyMatch(host -> simulation.nodes().stream()
                            .anyMatch(other -> other.id() == sender.id() && test.test(host, other))));
        }
    }

    private void keepLookingForWitnesses() {
        lookForWitnesses();
        if (ofCatalogue != null) {
            ofCatalogue.lookForWitnesses();
            if (ofCatalogue.isRunning()) {
                simulation.judgements.reach("the operator accepts a catalogue without a witness");
            }
        }
        simulation.in(RETRY, this::keepLookingForWitnesses);
    }

    private void lookForWitnesses() {
        // A node with a full disk keeps no log for want of a witness.
        simulation.nodes().stream()
                .filter(node -> node.isUp() && node.storage().isOutOfSpace() && node.firstIndex() > 1)
                .forEach(node -> displaced.put(node.id(), Math.max(displaced.get(node.id()), node.firstIndex() - 1)));
        Node asking = simulation.nodes().stream()
                .filter(node -> withholdsSnapshots(node)
                        && node.membership().all().stream().noneMatch(member -> mayBeWitness(member, node)))
                .findFirst()
                .orElse(null);
        witnessLooks = asking == null || isRunning() ? 0 : witnessLooks + 1;
        if (asking != null && witnessLooks >= LOOKS_BEFORE_NAMING) {
            simulation.note("no member can be a witness of node %d", asking.id());
            simulation.judgements.reach("the operator accepts a state without a witness");
            resolve(asking, () -> {});
        }
    }

    private static boolean withholdsSnapshots(Node node) {
        Incarnation process = node.host().process();
        return node.isUp() && process != null && process.loop().divergence().withholdsSnapshots();
    }

    /** A member with a mistyped address gets no entries, so it cannot reach the state of a node that is ahead. */
    private boolean mayBeWitness(Member member, Node of) {
        long leastIndex = member.address().startsWith(SimTransport.NOWHERE) ? of.appliedIndex() : of.firstIndex() - 1;
        boolean mayLackWitnessed = mayHaveDroppedWitnessed(of) || of.damagedSnapshotCount() > 0;
        return simulation.nodes().stream()
                .filter(node -> node.id() == member.id() && !node.equals(of))
                .filter(node -> !(mayLackWitnessed && isCutOff.test(node, of)))
                .anyMatch(node -> !node.isUp()
                        ? isAwaited(node, of)
                        : (hasOnlyOwnFaults(node)
                                && hasOnlyOwnFaults(of)
                                && !Divergences.isFenced(node)
                                && !node.isMissingState()
                                && node.holesUpTo() <= node.appliedIndex()
                                && node.appliedIndex() >= leastIndex));
    }

    /** An unconfirmed copy of a snapshot without a witness may share a fault with any member. */
    private boolean hasOnlyOwnFaults(Node node) {
        return Divergences.isIndependent(node) || witnessedCopies.includes(node.id(), node.history());
    }

    /**
     * A witness that is down is not awaited if the sender has found a snapshot damaged, which may have been the witnessed one. Nor is a lost one, if a
     * fault, a request or the configured limit can have taken that snapshot.
     */
    private boolean isAwaited(Node down, Node sender) {
        return sender.damagedSnapshotCount() == 0
                && !(lost.contains(down)
                        && (mayHaveDroppedWitnessed(sender) || sender.storage().wasSnapshotHarmed()));
    }

    /** A snapshot that is requested does not wait for a witness of the one before. */
    void onSnapshotRequest(Node node) {
        Incarnation process = node.host().process();
        if (node.isUp()
                && process != null
                && process.loop().divergence().needsOlderSnapshot()
                && node.snapshots().size() > 1) {
            displaced.put(node.id(), node.snapshots().get(1).index());
        }
    }

    private boolean mayHaveDroppedWitnessed(Node sender) {
        return keepsLittle(sender) || displaced.get(sender.id()) >= sender.firstIndex() - 1;
    }

    /** Whether the configured limit lets the next snapshots displace the witnessed one. */
    private static boolean keepsLittle(Node sender) {
        SnapshotConfig config = sender.options().snapshots();
        return config != null && config.maxCursorLagBytes() <= config.minLogBytes();
    }

    private static boolean isStranded(Node member, Node leader) {
        Incarnation behind = member.host().process();
        Incarnation ahead = leader.host().process();
        return behind != null
                && ahead != null
                && member.isUp()
                && ahead.loop().raft().needsSnapshot(member.id())
                && (behind.loop().divergence().keepsState()
                        || ahead.loop().divergence().isUndecided()
                        || hasChosenStateAlone(member, leader));
    }

    /** The member fell behind before another had fetched its state. The leader's log then asks for another name. */
    private static boolean hasChosenStateAlone(Node member, Node leader) {
        return followed(member).isAfter(newest(leader));
    }

    void onFault() {
        isAmbiguous |= !named.isEmpty();
    }

    public boolean isRunning() {
        return running > 0;
    }

    /** Whether that node has accepted a request, so that its state may have been chosen. */
    public boolean hasNamed(int id) {
        return named.contains(id);
    }

    /** Whether any node has accepted a request. */
    public boolean hasNamedAny() {
        return !named.isEmpty();
    }

    /** The node that last confirmed a command; null for none, or if it is open which state must remain. */
    public @Nullable Node chosen() {
        return isAmbiguous ? null : chosen;
    }

    /** The decision in that node's reply. */
    public Decision confirmed() {
        return confirmed;
    }

    /** Whether a node has the state of the {@link #chosen} one, as that was when it was named. */
    public boolean hasChosenState(Node node) {
        return Divergences.hasWrongState(node) == isWrongStateNamed;
    }

    /** See {@link Resolution#awaitedMember}. */
    public static int awaitedMember(Node node) {
        Resolution resolution = resolutionOf(node);
        return resolution == null ? 0 : resolution.awaitedMember();
    }

    /** See {@link Resolution#followed}. */
    public static Decision followed(Node node) {
        Resolution resolution = resolutionOf(node);
        return resolution == null ? Decision.NONE : resolution.followed();
    }

    /** See {@link Resolution#newest}. */
    public static Decision newest(Node node) {
        Resolution resolution = resolutionOf(node);
        return resolution == null ? Decision.NONE : resolution.newest();
    }

    /** Null until a host has started the replica. */
    private static @Nullable Resolution resolutionOf(Node node) {
        Incarnation process = node.host().process();
        return process == null ? null : process.loop().divergence().resolution;
    }
}
