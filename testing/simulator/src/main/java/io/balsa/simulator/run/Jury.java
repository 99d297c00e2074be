package io.balsa.simulator.run;

import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.AnswersInTime;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.check.FeedContinues;
import io.balsa.simulator.check.FeedTruth;
import io.balsa.simulator.check.LeadSettles;
import io.balsa.simulator.check.MajorityServes;
import io.balsa.simulator.check.OneHistory;
import io.balsa.simulator.check.OneHistoryServes;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.check.ReplayTruth;
import io.balsa.simulator.check.ServesAtCapacity;
import io.balsa.simulator.check.TimersKeepPace;
import io.balsa.simulator.plan.Demand;
import java.util.ArrayList;
import java.util.List;

/** Who judges a run: everybody, or one judge alone, to see what that one notices by itself. Immutable. */
public final class Jury {
    /** Judges what clients are told, at once: {@link io.balsa.simulator.history.Oracle}. */
    public static final String ORACLE = "Oracle";
    /** Judges what clients were told, at the end: {@link io.balsa.simulator.history.Linearizability}. */
    public static final String LINEARIZABILITY = "Linearizability";
    /** Compares two runs of one plan: {@link Run#twice}. */
    public static final String DETERMINISM = "Determinism";

    static final Jury EVERYBODY = new Jury("");

    private final String only;

    private Jury(String only) {
        this.only = only;
    }

    static Jury of(String judge) {
        return new Jury(judge);
    }

    /** Names of all judges: every checker, those who look at clients or at whole runs, and every {@link Demand}. */
    public static List<String> judges() {
        List<String> judges = new ArrayList<>(Checkers.names());
        judges.addAll(List.of(
                OneHistory.NAME,
                OneHistoryServes.NAME,
                MajorityServes.NAME,
                LeadSettles.NAME,
                ServesAtCapacity.NAME,
                AnswersInTime.NAME,
                TimersKeepPace.NAME,
                FeedTruth.NAME,
                FeedContinues.NAME,
                ReplayTruth.NAME,
                ORACLE,
                LINEARIZABILITY,
                DETERMINISM));
        judges.addAll(Demand.words());
        return judges;
    }

    boolean includes(String judge) {
        return only.isEmpty() || only.equals(judge);
    }

    /** The checkers among them begin to watch. */
    OperatorRecord watch(Simulation simulation) {
        return Checkers.watch(simulation, this::includes);
    }
}
