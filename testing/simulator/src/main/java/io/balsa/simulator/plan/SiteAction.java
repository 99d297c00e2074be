package io.balsa.simulator.plan;

import io.balsa.internal.membership.Intent;
import io.balsa.simulator.operator.LostSite;
import io.balsa.simulator.operator.Recovery;
import java.time.Duration;
import java.util.List;

/** Machines are lost and return, and the operator begins a new history. */
public sealed interface SiteAction extends Action {
    /** These machines are away until {@link ReturnSite} or the healing. */
    record LoseSite(List<Integer> nodes, LostSite.How how) implements SiteAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.sites().lost.lose(stage.findAll(nodes), how);
        }
    }

    /** All machines that were lost run again with their data, also if a recovery has given them up. */
    record ReturnSite() implements SiteAction {
        @Override
        public boolean perform(Stage stage) {
            List<Integer> back = stage.sites().lost.end();
            back.forEach(stage::start);
            return !back.isEmpty();
        }
    }

    /**
     * Those of these nodes that have sound data are stopped, and recovered as one cluster. Each stays down until a {@code start}, which waits for its
     * recovery.
     *
     * @param nodes in the order of their recovery
     * @param gapMs between two of them
     * @param interruptions on so many of them a disk error and a power cut end the first attempt
     */
    record Recover(List<Integer> nodes, long gapMs, int interruptions) implements SiteAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.sites()
                    .recovery
                    .begin(new Recovery.Order(nodes, false, Duration.ofMillis(gapMs), interruptions));
        }
    }

    /** As {@link Recover}, with {@code --standby}. */
    record PromoteSite(List<Integer> nodes, long gapMs, int interruptions) implements SiteAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.sites()
                    .recovery
                    .begin(new Recovery.Order(nodes, true, Duration.ofMillis(gapMs), interruptions));
        }
    }

    /** One member is recovered alone while the others go on, with {@code --standby} if {@code standby} is 1. It stays down until a {@code start}. */
    record RecoverByMistake(int node, Intent intent, int standby) implements SiteAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.findAll(List.of(node)).stream()
                    .anyMatch(rival -> stage.sites().mistake.begin(rival, intent, standby != 0));
        }
    }

    /** A running member that a recovery has just given up is recovered alone too. It stays down until a {@code start}. */
    record RecoverTwin(int node) implements SiteAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.findAll(List.of(node)).stream().anyMatch(stage.sites().mistake::beginTwin);
        }
    }

    /** A survivor that has not started since its recovery is recovered once more, alone. It stays down until a {@code start}. */
    record RecoverAbsent(int node) implements SiteAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.sites().recovery.recoverAbsent(node);
        }
    }

    /** A host is asked to give up its leaderships. Nothing on nodes. */
    record Drain(int node) implements SiteAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.sites().drainer.test(node);
        }
    }
}
