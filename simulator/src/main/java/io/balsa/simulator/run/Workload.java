package io.balsa.simulator.run;

import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.nemesis.Parameter;
import io.balsa.simulator.nemesis.Parameters;
import io.balsa.simulator.nemesis.Plan;
import io.balsa.simulator.nemesis.Stage;
import java.util.List;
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
    private final @Nullable ReplayTruth replays;

    /** @param earlier those of the other groups on the same hosts */
    Workload(Simulation simulation, Plan plan, Jury jury, Tally tally, List<Workload> earlier) {
        this.plan = plan;
        Parameters parameters = plan.parameters();
        long seed = earlier.isEmpty() ? plan.seed() : Chance.mix(plan.seed()) + earlier.size();
        jury.watch(simulation);
        replays = jury.includes(ReplayTruth.NAME) ? ReplayTruth.watch(simulation) : null;
        judge = new Judge(simulation, jury);
        simulation.observe(tally);
        former = new FormerMembers(simulation);
        load = new Load(simulation, judge, parameters, new Chance(seed).branch(LOAD));
        load.begin();
        Bursts bursts = new Bursts(simulation, judge, plan, new Chance(seed).branch(BURSTS));
        load.include(bursts.clients());
        // All groups of a host switch to TLS together.
        CertificateChanges.schedule(simulation, parameters, new Chance(plan.seed()).branch(CERTIFICATES));
        readers = new FeedReaders(simulation, parameters, jury, new Chance(seed).branch(FEED));
        churn = new ClientChurn(simulation, plan, new Chance(seed).branch(CHURN));
        stage = new Stage(simulation, parameters, earlier.isEmpty() ? null : earlier.getFirst().stage);
        stage.onBurst(burst -> bursts.perform(burst, stage));
        stage.restartNodes();
        stage.slowSnapshots();
    }

    void endChurn() {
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
