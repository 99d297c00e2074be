package io.balsa.simulator.run;

import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Parameters;
import java.time.Duration;

/** The clients of a plan and the checks of their history, for a run that has no plan. */
public final class JudgedClients {
    private static final int KEY = 1;

    private final Simulation simulation;
    private final Judge judge;

    /** Before the first step. It also attaches the checkers. */
    public JudgedClients(Simulation simulation) {
        this.simulation = simulation;
        this.judge = new Judge(Jury.EVERYBODY.watch(simulation), Jury.EVERYBODY);
    }

    /** Starts new clients, which call for so long. */
    public void load(Parameters parameters, Chance chance, Duration length) {
        Load load = new Load(simulation, judge, parameters, chance);
        load.begin(true);
        simulation.in(length, load::end);
    }

    public Operation write(SimClient client) {
        return judge.write(client, KEY);
    }

    public Operation read(SimClient client) {
        return judge.read(client, KEY);
    }

    /** Checks that the history is linearizable. @return false if the search was given up */
    public boolean checkHistory() {
        return judge.atEnd();
    }
}
