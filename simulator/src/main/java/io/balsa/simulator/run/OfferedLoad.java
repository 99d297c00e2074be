package io.balsa.simulator.run;

import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.AnswersInTime;
import io.balsa.simulator.check.LoadRecord;
import io.balsa.simulator.check.ServesAtCapacity;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.LoadAction.Calls;
import io.balsa.simulator.plan.LoadAction.Place;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Performs {@code offer-load} and {@code offer-burst}, and the demands on them: {@code keep-capacity} and {@code answer-all}. The offered calls bypass the
 * {@link Judge}, whose search could not cope with thousands that overlap. Those of the bystander do not.
 */
final class OfferedLoad {
    private static final long SECOND_NS = 1_000 * Stage.MS;
    private static final Duration BYSTANDER_INTERVAL = Duration.ofMillis(100);
    private static final Duration REFILL_INTERVAL = Duration.ofMillis(10);
    /** After the last deadline, for the callers to notice it. */
    private static final long GRACE_MS = 200;

    private final Simulation simulation;
    private final Judge judge;
    private final Jury jury;
    private final Parameters parameters;
    private final Chance chance;
    /** The other groups of hosts have only their bystanders. */
    private final boolean isLoaded;

    private final Map<Place, List<SimClient>> callers = new EnumMap<>(Place.class);
    private final Set<Place> placed = EnumSet.noneOf(Place.class);
    private @Nullable SimClient bystander;
    /** Of the demand whose calls are being made. */
    private @Nullable LoadRecord record;

    private long lastNumber;
    private boolean isOver;

    /** Before the {@link Stage} is made, which must know every remote client. @param group its number on its hosts, from 0 */
    OfferedLoad(Simulation simulation, Judge judge, Plan plan, Jury jury, int group) {
        this.simulation = simulation;
        this.judge = judge;
        this.jury = jury;
        this.parameters = plan.parameters();
        this.chance = new Chance(plan.seed()).branch("offered-load");
        this.isLoaded = group == 0;
        for (Plan.Timed timed : plan.actions()) {
            switch (timed.action()) {
                case LoadAction.OfferLoad offer -> addCallers(offer.at(), offer.callers());
                case LoadAction.OfferBurst burst -> addCallers(burst.at(), burst.callers());
                case DemandAction.KeepCapacity _, DemandAction.AnswerAll _ ->
                    bystander = bystander == null ? simulation.remoteClient() : bystander;
                default -> {}
            }
        }
    }

    /** All offers at one place share their callers, so that a caller's history carries over. */
    private void addCallers(Place place, int count) {
        List<SimClient> clients = callers.computeIfAbsent(place, _ -> new ArrayList<>());
        while (isLoaded && clients.size() < count) {
            clients.add(
                    place == Place.REMOTE
                            ? simulation.remoteClient()
                            : simulation.client(simulation.nodes().getFirst().id()));
        }
    }

    boolean offer(LoadAction.OfferLoad offer) {
        if (isLoaded) {
            long endNs = simulation.nowNs() + offer.ms() * Stage.MS;
            // As a step of its own, so that a demand of the same moment sees every call.
            simulation.in(Duration.ZERO, () -> {
                place(offer.at());
                arrive(offer, endNs);
            });
        }
        return isLoaded;
    }

    private void arrive(LoadAction.OfferLoad offer, long endNs) {
        if (!isOver && simulation.nowNs() < endNs) {
            call(offer.at(), chance.below(offer.callers()), offer.calls(), offer.bytes());
            long gapNs = chance.between(1, 2 * SECOND_NS / offer.perSecond());
            simulation.in(Duration.ofNanos(gapNs), () -> arrive(offer, endNs));
        }
    }

    boolean offer(LoadAction.OfferBurst burst) {
        if (isLoaded) {
            long endNs = simulation.nowNs() + burst.refillMs() * Stage.MS;
            simulation.in(Duration.ZERO, () -> {
                place(burst.at());
                refill(burst, new ArrayList<>(), endNs);
            });
        }
        return isLoaded;
    }

    private void refill(LoadAction.OfferBurst burst, List<Operation> open, long endNs) {
        open.removeIf(call -> !call.isOpen());
        while (!isOver && open.size() < burst.count()) {
            open.add(call(burst.at(), chance.below(burst.callers()), burst.calls(), Registers.LONG_LENGTH));
        }
        if (!isOver && simulation.nowNs() + REFILL_INTERVAL.toNanos() < endNs) {
            simulation.in(REFILL_INTERVAL, () -> refill(burst, open, endNs));
        }
    }

    private List<SimClient> callersAt(Place place) {
        return Objects.requireNonNull(callers.get(place));
    }

    /**
     * Moves the callers into the nodes that have that role now, or else into any that run. Later offers leave them in such a node, or
     * in a follower that has come to lead: another may just have restarted, and its own callers wait until it has caught up.
     */
    private void place(Place place) {
        List<Node> up = simulation.nodes().stream().filter(Node::isUp).toList();
        List<Node> fit = up.stream()
                .filter(node -> node.isLeader() == (place == Place.LEADER))
                .toList();
        List<Node> nodes = fit.isEmpty() ? up : fit;
        List<SimClient> clients = callersAt(place);
        boolean isFirst = placed.add(place);
        for (int i = 0; place != Place.REMOTE && !nodes.isEmpty() && i < clients.size(); i++) {
            if (isFirst
                    || !(place == Place.LEADER ? nodes : up)
                            .contains(simulation.node(clients.get(i).nodeId()))) {
                clients.get(i).moveTo(nodes.get(i % nodes.size()));
            }
        }
    }

    private Operation call(Place place, int caller, Calls calls, int bytes) {
        SimClient client = callersAt(place).get(caller);
        if (!client.isRemote() && !simulation.node(client.nodeId()).isUp()) {
            place(place);
        }
        boolean isRead = calls == Calls.READS || (calls == Calls.MIXED && chance.below(2) == 0);
        client.useSession(calls != Calls.PLAIN);
        long number = ++lastNumber;
        Operation call = isRead ? client.query(LoadRecord.query()) : client.propose(LoadRecord.command(number, bytes));
        client.useSession(true);
        if (record != null) {
            record.onOffered(call, number);
        }
        return call;
    }

    boolean keepCapacity(DemandAction.KeepCapacity demand) {
        LoadRecord begun = begin(demand.ms());
        // On hosts the bystander of the other group uses the same processors, links and disks.
        int ofNeighbour =
                simulation.nodes().getFirst().isHosted() ? (int) (SECOND_NS / BYSTANDER_INTERVAL.toNanos()) : 0;
        ServesAtCapacity checker = new ServesAtCapacity(
                begun,
                Math.max(1, demand.perSecond() - ofNeighbour / 2),
                demand.roundMs() * Stage.MS,
                Math.min(demand.overloadMs(), demand.ms()) * Stage.MS);
        judgeAfter(demand.ms(), begun, ServesAtCapacity.NAME, checker::judge);
        return true;
    }

    boolean answerAll(DemandAction.AnswerAll demand) {
        LoadRecord begun = begin(demand.ms());
        judgeAfter(demand.ms(), begun, AnswersInTime.NAME, () -> AnswersInTime.judge(begun));
        return true;
    }

    private LoadRecord begin(long ms) {
        if (!parameters.hasDefaultLimits()) {
            throw new UnfitPlanException(
                    "keep-capacity and answer-all need default-limits=1: smaller queues refuse calls by themselves");
        }
        if (record != null) {
            throw new UnfitPlanException("keep-capacity and answer-all must not overlap");
        }
        LoadRecord begun = new LoadRecord(simulation);
        record = begun;
        long endNs = simulation.nowNs() + ms * Stage.MS;
        simulation.at(endNs, () -> record = null);
        callAsBystander(begun, Call.Kind.WRITE, endNs);
        return begun;
    }

    private void callAsBystander(LoadRecord into, Call.Kind kind, long endNs) {
        if (!isOver && simulation.nowNs() < endNs) {
            SimClient client = Objects.requireNonNull(bystander);
            into.onBystander(kind == Call.Kind.WRITE ? judge.write(client, 1) : judge.read(client, 1));
            Call.Kind next = kind == Call.Kind.WRITE ? Call.Kind.READ : Call.Kind.WRITE;
            simulation.in(BYSTANDER_INTERVAL, () -> callAsBystander(into, next, endNs));
        }
    }

    /** A demand that the healing cuts short has no verdict. */
    private void judgeAfter(long ms, LoadRecord judged, String checker, Runnable verdict) {
        simulation.in(Duration.ofMillis(ms + parameters.get(Parameter.SUBMIT_MS) + GRACE_MS), () -> {
            if (isOver) {
                simulation.judgements.of(checker).exempt();
            } else if (jury.includes(checker)) {
                verdict.run();
            }
            judged.close();
        });
    }

    /** The time of the plan's actions is over. */
    void end() {
        isOver = true;
    }
}
