package io.balsa.simulator.cli;

import io.balsa.simulator.hosts.Check;
import io.balsa.simulator.plan.Demand;
import io.balsa.simulator.run.Jury;
import io.balsa.simulator.trace.Judgements;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints what each checker has judged in a run of seeds, and fails a long run in which one has judged nothing. */
final class CheckerTable {
    /** From this many seeds on, a run is long. It does not miss a checker by chance that one seed in fifty reaches. */
    static final long LONG_SEEDS = 1_000;

    /** The checkers that no seed reaches, and why. */
    private static final Map<String, String> NEVER_REACHED = Map.of(
            "TrueCallers",
            "no seed draws identities; IdentitySeedsTest adds them",
            Demand.A_QUERY_ENDS_ONE_MEMBER.word(),
            "no seed draws fatal-query; RareCheckersTest and PlanOnHostsTest play it",
            Jury.DETERMINISM,
            "each seed runs once; SeedsTest runs some twice");

    /** Those that only nodes reach. */
    private static final Map<String, String> NOT_ON_HOSTS = Map.of(
            "RoundsInTime",
            "a shared journal may refuse any write, so every held entry is exempt",
            "VersionAgreed",
            "only nodes play an upgrade; HostVersionTest covers hosts",
            "StandbyTruth",
            "hosts have no standby site",
            Demand.A_RAISED_VERSION.word(),
            "only nodes play an upgrade",
            Demand.A_CURRENT_LEARNER.word(),
            "hosts have no standby site",
            "FeedContinues",
            "only nodes play restores",
            "OneHistory",
            "only nodes play operator errors",
            Demand.A_LEADER_ELECTED.word(),
            "only nodes play operator errors",
            Demand.NO_REMOVED_NODE_RUNS.word(),
            "only plans of nodes remove members",
            Demand.A_FAILOVER_AMONG_MEMBERS.word(),
            "only plans of nodes remove members");

    /** What the seeds run. */
    enum Kind {
        /** Nodes, and with some seeds also hosts. */
        NODES,
        HOSTS,
        /** Clusters of one size lack hosts, and small ones most of the protocol, so no such run counts as long. */
        ONE_SIZE
    }

    private CheckerTable() {}

    static List<String> checkers() {
        return Stream.concat(
                        Jury.judges().stream(), Arrays.stream(Check.values()).map(Check::name))
                .toList();
    }

    /** @return false if the run is long, and a checker that it should reach has judged nothing */
    static boolean print(Judgements judgements, Kind kind, long seeds, PrintStream out) {
        List<String> idle = new ArrayList<>();
        out.printf(Locale.ROOT, "%-30s %13s %10s%n", "checker", "judged", "exempted");
        for (String checker : checkers()) {
            Judgements.Count count = judgements.of(checker);
            String reason = count.judged() == 0 ? whyNotReached(checker, kind) : null;
            String remark = reason == null ? "" : "  not reached: " + reason;
            out.printf(Locale.ROOT, "%-30s %13d %10d%s%n", checker, count.judged(), count.exempted(), remark);
            if (count.judged() == 0 && reason == null) {
                idle.add(checker);
            }
        }
        if (idle.isEmpty()) {
            return true;
        }
        boolean isLong = kind != Kind.ONE_SIZE && seeds >= LONG_SEEDS;
        out.println(
                isLong
                        ? "FAILED: in " + seeds + " seeds, these checkers judged nothing: " + String.join(", ", idle)
                                + ". Make them count, or make the seeds reach them; see"
                                + " architecture/testing/simulator.md"
                        : idle.size()
                                + " checkers judged nothing, which fails only a long run; see"
                                + " architecture/testing/simulator.md");
        return !isLong;
    }

    private static @Nullable String whyNotReached(String checker, Kind kind) {
        return kind == Kind.HOSTS && NOT_ON_HOSTS.containsKey(checker)
                ? NOT_ON_HOSTS.get(checker)
                : NEVER_REACHED.get(checker);
    }
}
