package io.balsa.simulator.hosts;

import io.balsa.api.Outcome;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.hosts.HostFailure.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The one sequence of commands that all replicas of a group must apply. Checks replicas and outcomes against it. */
final class GroupHistory {
    final GroupSpec spec;

    private final HostCluster cluster;
    private final List<Step> steps = new ArrayList<>();
    private final Set<Long> submitted = new TreeSet<>();
    private final Set<Long> applied = new TreeSet<>();
    private final Set<Long> refused = new TreeSet<>();
    private final Set<Long> timers = new TreeSet<>();

    /**
     * @param id of a command; negative for its timer
     * @param hash of the state after it
     */
    record Step(long index, long id, long hash) {}

    GroupHistory(HostCluster cluster, GroupSpec spec) {
        this.cluster = cluster;
        this.spec = spec;
    }

    int length() {
        return steps.size();
    }

    boolean hasPendingTimer() {
        return timers.stream().anyMatch(id -> !applied.contains(-id));
    }

    void onSubmitted(long id) {
        submitted.add(id);
    }

    void onTimerSet(long id) {
        timers.add(id);
    }

    /** @param position how many steps the replica had applied before */
    void onApplied(int host, int position, Step step) {
        if (position < steps.size()) {
            if (!steps.get(position).equals(step)) {
                fail(Check.SAME_COMMANDS, "host " + host + " applied " + step + " in place of " + steps.get(position));
            }
            return;
        }
        steps.add(step);
        if (!applied.add(step.id())) {
            fail(Check.EXACTLY_ONCE, "host " + host + " applied " + step + " a second time");
        } else if (refused.contains(step.id()) || !submitted.contains(Math.abs(step.id()))) {
            fail(Check.EXACTLY_ONCE, "host " + host + " applied " + step + ", which was refused or never submitted");
        }
    }

    void onRestored(int host, int length, long hash) {
        cluster.count("restored snapshot");
        if (length > steps.size() || (length > 0 && steps.get(length - 1).hash() != hash)) {
            fail(Check.SAME_COMMANDS, "host " + host + " restored a state that no replica had after step " + length);
        }
    }

    void onOutcome(long id, Outcome outcome) {
        if (outcome.isApplied()) {
            cluster.count("command");
            long length = outcome.asLong();
            if (length > steps.size() || steps.get((int) length - 1).id() != id) {
                fail(Check.EXACTLY_ONCE, "command " + id + " was acknowledged as step " + length + ", which it is not");
            }
        } else if (outcome instanceof Outcome.NotAppended) {
            refused.add(id);
            if (applied.contains(id)) {
                fail(Check.EXACTLY_ONCE, "command " + id + " was applied, but its outcome is " + outcome);
            }
        }
    }

    /** @param lengthBefore of this history when the read began */
    void onRead(int lengthBefore, Outcome outcome) {
        if (outcome.isApplied()) {
            cluster.count("read");
            if (outcome.asLong() < lengthBefore) {
                fail(Check.FRESH_READS, "a read saw " + outcome.asLong() + " steps of " + lengthBefore);
            }
        }
    }

    private void fail(Check check, String message) {
        cluster.fail(check, this + ": " + message, null);
    }

    @Override
    public String toString() {
        return "group " + spec.id();
    }
}
