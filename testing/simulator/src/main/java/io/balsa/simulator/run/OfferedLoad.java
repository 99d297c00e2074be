package io.balsa.simulator.run;

import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.AnswersInTime;
import io.balsa.simulator.check.LoadRecord;
import io.balsa.simulator.check.RepeatingTimers;
import io.balsa.simulator.check.ServesAtCapacity;
import io.balsa.simulator.check.TimersKeepPace;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.LoadAction.Calls;
import io.balsa.simulator.plan.LoadAction.Place;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.Stage;
import io.balsa.simulator.plan.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Performs the actions that offer calls, and the demands on them: {@code keep-capacity}, {@code serve-light-callers} and {@code answer-all}. The offered calls
 * bypass the {@link Judge}, whose search could not cope with thousands that overlap. Those of the bystander do not.
 */
final class OfferedLoad {
    private static final long SECOND_NS = 1_000 * Stage.MS;
    private static final Duration BYSTANDER_INTERVAL = Duration.ofMillis(100);
    private static final Duration REFILL_INTERVAL = Duration.ofMillis(10);
    /** After the last deadline, for the callers to notice it. */
    private static final long GRACE_MS = 200;

    private static final Team OF_TIMERS = new Team(-1, Place.REMOTE);

    private final Simulation simulation;
    private final Judge judge;
    private final Jury jury;
    private final Parameters parameters;
    private final Chance chance;
    /** The other groups of hosts have only their bystanders. */
    private final boolean isLoaded;

    private final Map<Team, List<SimClient>> callers = new LinkedHashMap<>();
    private final Set<Team> placed = new LinkedHashSet<>();
    private @Nullable SimClient bystander;
    /** Of the demand whose calls are being made. */
    private @Nullable LoadRecord record;

    private long lastNumber;
    private boolean isOver;

    /** All offers of a team share its callers, so that a caller's history carries over. */
    private record Team(int number, Place place) {}

    /** @param bytes of each command, if more than the least */
    private record Offer(Team team, int callers, Calls calls, int bytes, Work work) {}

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
                case LoadAction.OfferLoad offer -> addCallers(new Team(0, offer.at()), offer.callers());
                case LoadAction.OfferBurst burst -> addCallers(new Team(0, burst.at()), burst.callers());
                case LoadAction.OfferWork offer -> addCallers(new Team(offer.team(), offer.at()), offer.callers());
                case LoadAction.OfferWorkBurst burst -> addCallers(new Team(burst.team(), burst.at()), burst.callers());
                case LoadAction.RepeatTimers _ -> addCallers(OF_TIMERS, 1);
                case DemandAction.KeepCapacity _, DemandAction.ServeLightCallers _, DemandAction.AnswerAll _ ->
                    bystander = bystander == null ? simulation.remoteClient() : bystander;
                default -> {}
            }
        }
    }

    private void addCallers(Team team, int count) {
        List<SimClient> clients = callers.computeIfAbsent(team, _ -> new ArrayList<>());
        while (isLoaded && clients.size() < count) {
            clients.add(
                    team.place == Place.REMOTE
                            ? simulation.remoteClient()
                            : simulation.client(simulation.nodes().getFirst().id()));
        }
    }

    boolean offer(LoadAction.OfferLoad load) {
        Offer offer = new Offer(new Team(0, load.at()), load.callers(), load.calls(), load.bytes(), Work.NONE);
        return start(offer, load.ms(), endNs -> arrive(offer, load.perSecond(), endNs));
    }

    boolean offer(LoadAction.OfferWork load) {
        Work work = workOf(load.costUs(), load.resultBytes());
        Offer offer = new Offer(new Team(load.team(), load.at()), load.callers(), load.calls(), 0, work);
        return start(offer, load.ms(), endNs -> arrive(offer, load.perSecond(), endNs));
    }

    boolean offer(LoadAction.OfferBurst burst) {
        Offer offer = new Offer(new Team(0, burst.at()), burst.callers(), burst.calls(), 0, Work.NONE);
        return start(offer, burst.refillMs(), endNs -> refill(offer, burst.count(), new ArrayList<>(), endNs));
    }

    boolean offer(LoadAction.OfferWorkBurst burst) {
        Work work = workOf(burst.costUs(), burst.resultBytes());
        Offer offer = new Offer(new Team(burst.team(), burst.at()), burst.callers(), burst.calls(), 0, work);
        return start(offer, 0, endNs -> refill(offer, burst.count(), new ArrayList<>(), endNs));
    }

    boolean repeat(LoadAction.RepeatTimers action) {
        if (parameters.get(Parameter.SESSIONS) == 0) {
            throw new UnfitPlanException(
                    "repeat-timers needs a state machine with timers: add sessions=1 behind the seed");
        }
        if (isLoaded) {
            var timers = new RepeatingTimers(action.timers(), action.timerUs(), action.periodMs(), action.spreadMs());
            var checker = new TimersKeepPace(simulation, timers, action.percent(), action.ms() * Stage.MS);
            SimClient client = callersOf(OF_TIMERS).getFirst();
            client.propose(timers.command());
            simulation.in(Duration.ofMillis(action.ms()), () -> client.propose(RepeatingTimers.NONE.command()));
            judgeAfter(action.ms(), checker::close, TimersKeepPace.NAME, checker::judge);
        }
        return isLoaded;
    }

    private Work workOf(long costUs, int resultBytes) {
        if (resultBytes > 0 && parameters.get(Parameter.RESULT_BYTES) == 0) {
            throw new UnfitPlanException(
                    "long results need a limit: add result-bytes=" + resultBytes + " behind the seed");
        }
        return new Work(costUs, resultBytes);
    }

    /** @param calls is given the time of their end */
    private boolean start(Offer offer, long ms, LongConsumer calls) {
        if (isLoaded) {
            long endNs = simulation.nowNs() + ms * Stage.MS;
            // As a step of its own, so that a demand of the same moment sees every call.
            simulation.in(Duration.ZERO, () -> {
                place(offer.team);
                calls.accept(endNs);
            });
        }
        return isLoaded;
    }

    private void arrive(Offer offer, int perSecond, long endNs) {
        if (!isOver && simulation.nowNs() < endNs) {
            call(offer);
            long gapNs = chance.between(1, 2 * SECOND_NS / perSecond);
            simulation.in(Duration.ofNanos(gapNs), () -> arrive(offer, perSecond, endNs));
        }
    }

    private void refill(Offer offer, int count, List<Operation> open, long endNs) {
        open.removeIf(call -> !call.isOpen());
        while (!isOver && open.size() < count) {
            open.add(call(offer));
        }
        if (!isOver && simulation.nowNs() + REFILL_INTERVAL.toNanos() < endNs) {
            simulation.in(REFILL_INTERVAL, () -> refill(offer, count, open, endNs));
        }
    }

    private List<SimClient> callersOf(Team team) {
        return Objects.requireNonNull(callers.get(team));
    }

    /**
     * Moves the callers into the nodes that have that role now, or else into any that run. Later offers leave them in such a node, or
     * in a follower that has come to lead: another may just have restarted, and its own callers wait until it has caught up.
     */
    private void place(Team team) {
        Place place = team.place;
        List<Node> up = simulation.nodes().stream().filter(Node::isUp).toList();
        List<Node> fit = up.stream()
                .filter(node -> node.isLeader() == (place == Place.LEADER))
                .toList();
        List<Node> nodes = fit.isEmpty() ? up : fit;
        List<SimClient> clients = callersOf(team);
        boolean isFirst = placed.add(team);
        for (int i = 0; place != Place.REMOTE && !nodes.isEmpty() && i < clients.size(); i++) {
            if (isFirst
                    || !(place == Place.LEADER ? nodes : up)
                            .contains(simulation.node(clients.get(i).nodeId()))) {
                clients.get(i).moveTo(nodes.get(i % nodes.size()));
            }
        }
    }

    private Operation call(Offer offer) {
        SimClient client = callersOf(offer.team).get(chance.below(offer.callers));
        Calls calls = offer.calls;
        if (!client.isRemote() && !simulation.node(client.nodeId()).isUp()) {
            place(offer.team);
        }
        boolean isRead = calls == Calls.READS || (calls == Calls.MIXED && chance.below(2) == 0);
        client.useSession(calls != Calls.PLAIN);
        long number = ++lastNumber;
        Operation call =
                isRead ? client.query(offer.work.query()) : client.propose(offer.work.command(number, offer.bytes));
        client.useSession(true);
        if (record != null) {
            record.onOffered(call, number, offer.work.costNs(), offer.team.number == 0);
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
        judgeAfter(demand.ms(), begun::close, ServesAtCapacity.NAME, checker::judge);
        return true;
    }

    boolean serveLightCallers(DemandAction.ServeLightCallers demand) {
        LoadRecord begun = begin(demand.ms());
        ServesAtCapacity checker = new ServesAtCapacity(begun, 0, demand.roundMs() * Stage.MS, demand.ms() * Stage.MS);
        int percent = isLoaded ? demand.percent() : 0;
        judgeAfter(demand.ms(), begun::close, ServesAtCapacity.NAME, () -> checker.judgeLightCallers(percent));
        return true;
    }

    boolean answerAll(DemandAction.AnswerAll demand) {
        LoadRecord begun = begin(demand.ms());
        judgeAfter(demand.ms(), begun::close, AnswersInTime.NAME, () -> AnswersInTime.judge(begun));
        return true;
    }

    private LoadRecord begin(long ms) {
        if (!parameters.hasDefaultLimits()) {
            throw new UnfitPlanException(
                    "demands on an offered load need default-limits=1: smaller queues refuse calls by themselves");
        }
        if (record != null) {
            throw new UnfitPlanException("demands on an offered load must not overlap");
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
    private void judgeAfter(long ms, Runnable close, String checker, Runnable verdict) {
        simulation.in(Duration.ofMillis(ms + parameters.get(Parameter.SUBMIT_MS) + GRACE_MS), () -> {
            if (isOver) {
                simulation.judgements.of(checker).exempt();
            } else if (jury.includes(checker)) {
                verdict.run();
            }
            close.run();
        });
    }

    /** The time of the plan's actions is over. */
    void end() {
        isOver = true;
    }
}
