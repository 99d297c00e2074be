package io.balsa.simulator.run;

import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.check.ReplayTruth;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.SiteAction;
import io.balsa.simulator.plan.Sites;
import io.balsa.simulator.plan.Stage;
import org.jspecify.annotations.Nullable;

/** The clients and checks of a plan for one Raft group: a cluster of nodes, or one group of hosts. */
final class Workload {
    private static final int LOAD = 3;
    private static final int BURSTS = 4;
    private static final int FEED = 5_202;
    private static final int CERTIFICATES = 4_001;
    private static final int CHURN = 4_002;

    final Stage stage;

    private final Plan plan;
    private final Judge judge;
    private final Load load;
    private final FormerMembers former;
    private final FeedReaders readers;
    private final ClientChurn churn;
    private final SteadyLoad steady;
    private final OfferedLoad offered;
    private final @Nullable ReplayTruth replays;

    /** @param number of the group among those on the same hosts, from 0 */
    Workload(OperatorRecord record, Plan plan, Jury jury, Sites sites, int number) {
        this.plan = plan;
        Simulation simulation = record.simulation();
        Parameters parameters = plan.parameters();
        long seed = number == 0 ? plan.seed() : Chance.mix(plan.seed()) + number;
        replays = jury.includes(ReplayTruth.NAME) ? ReplayTruth.watch(simulation) : null;
        judge = new Judge(record, jury);
        former = new FormerMembers(simulation);
        record.afterReplacement(former::onReplaced);
        load = new Load(simulation, judge, parameters, new Chance(seed).branch(LOAD));
        boolean mayFork = plan.actions().stream().anyMatch(timed -> timed.action() instanceof SiteAction);
        load.begin(!mayFork);
        Bursts bursts = new Bursts(simulation, judge, plan, new Chance(seed).branch(BURSTS));
        load.include(bursts.clients());
        // All groups of a host switch to TLS together.
        CertificateChanges.schedule(simulation, parameters, new Chance(plan.seed()).branch(CERTIFICATES));
        readers = new FeedReaders(record, parameters, jury, new Chance(seed).branch(FEED), mayFork);
        churn = new ClientChurn(record, plan, new Chance(seed).branch(CHURN));
        steady = new SteadyLoad(simulation, judge, plan, jury);
        offered = new OfferedLoad(simulation, judge, plan, jury, number);
        FatalQueries fatal = new FatalQueries(simulation, plan, number);
        stage = new Stage(record, parameters, sites);
        stage.onClientAction(action -> switch (action) {
            case LoadAction.Burst burst -> bursts.perform(burst, stage);
            case LoadAction.FatalQuery query -> fatal.send(query);
            case DemandAction.KeepServing demand -> steady.keepServing(stage, demand);
            case DemandAction.KeepConditions demand -> steady.keepConditions(stage, demand);
            case LoadAction.OfferLoad offer -> offered.offer(offer);
            case LoadAction.OfferBurst burst -> offered.offer(burst);
            case LoadAction.OfferWork offer -> offered.offer(offer);
            case LoadAction.RepeatTimers timers -> offered.repeat(timers);
            case LoadAction.OfferWorkBurst burst -> offered.offer(burst);
            case DemandAction.ServeLightCallers demand -> offered.serveLightCallers(demand);
            case DemandAction.KeepCapacity demand -> offered.keepCapacity(demand);
            case DemandAction.AnswerAll demand -> offered.answerAll(demand);
            default -> false;
        });
        prepareNodes();
    }

    private void prepareNodes() {
        stage.restartNodes();
        stage.slowSnapshots();
        stage.addLearners();
    }

    /** Before each action of the plan, also one that another group performs. */
    void onAction(Action action) {
        steady.onAction(action);
    }

    /** The time of the plan's actions is over. */
    void endActions() {
        steady.end();
        offered.end();
        churn.end();
    }

    void checkLastingFault() {
        new Standing(stage, load, judge).check();
    }

    void end() {
        load.end();
        readers.end();
        if (plan.parameters().get(Parameter.MAX_SESSIONS) != 0) {
            // The table may stay full, and every client must still be able to write.
            stage.simulation().clients().forEach(SimClient::avoidFullSessionTable);
        }
    }

    /** After the healing. @return false if the group is damaged beyond repair */
    boolean checkLiveness() {
        if (!new Liveness(stage, load, judge, stage.slowest(), former).check()) {
            return false;
        }
        readers.check(stage);
        churn.awaitEndOfSessions();
        new FullDiskDrill(stage, judge).checkAfter(plan);
        former.checkFailover(stage, judge);
        return true;
    }

    /** Returns false if the search for a linearization was given up. */
    boolean checkHistory() {
        boolean isDecided = judge.atEnd();
        if (replays != null) {
            replays.checkAll();
        }
        return isDecided;
    }
}
