package io.balsa.simulator;

import io.balsa.node.StateMachineException;
import io.balsa.simulator.machine.Incarnation;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.machine.SimStore;
import io.balsa.spi.Recovered;
import org.jspecify.annotations.Nullable;

/**
 * A node starts once with a changed rule, which gives another result for the last command of its previous run. When it stops for that, the
 * operator starts the earlier code again.
 *
 * <p>The rule changes only where the node must notice it, so that no other checker has to excuse a wrong result.
 *
 * @hidden Internal, not part of the API.
 */
public final class ChangedRule {
    private boolean isInstalled;

    /** The last command of the present or last run, if no earlier run has seen it and no snapshot has begun since; else 0. */
    private long lastCommand;

    private long recoveredIndex;
    private long boot;
    private @Nullable SimHistory history;

    /** The command whose result differs in this run; 0 for none. */
    private long changedIndex;

    private long previousEnd;
    private boolean hasDiffered;

    ChangedRule() {}

    /** For the next start. */
    void install() {
        isInstalled = true;
    }

    /** No further result differs. */
    void remove() {
        isInstalled = false;
        changedIndex = 0;
    }

    /** Whether the present or last run has computed the other result. */
    public boolean hasDiffered() {
        return hasDiffered;
    }

    /** The last index that the run before the change has applied. */
    public long previousEnd() {
        return previousEnd;
    }

    /** Whether a replica has stopped because its replay differs. */
    public static boolean isRefusal(@Nullable Throwable failure) {
        return failure instanceof StateMachineException
                && String.valueOf(failure.getMessage()).contains("accept-changed-replay");
    }

    /** Whether the present run may still be compared with the previous one. */
    boolean isReplaying(long appliedIndex, @Nullable Incarnation process) {
        return appliedIndex < recoveredIndex
                || (process != null && process.loop().service().isUnverified());
    }

    /**
     * While the host still has its previous process. Hosts call it repeatedly.
     *
     * @param hasDivergence whether a state machine of the cluster was made to diverge
     */
    void beforeStart(@Nullable Incarnation previous, SimStore store, boolean hasDivergence) {
        if (previous != null) {
            boolean isRecorded =
                    boot == store.bootId() && previous.loop().divergence().isBetweenEntries() && !hasDivergence;
            changedIndex = isInstalled && isRecorded ? lastCommand : 0;
            previousEnd = previous.loop().appliedIndex();
            isInstalled = false;
        }
        hasDiffered = false;
        lastCommand = 0;
    }

    void onStarted(Recovered recovered, SimStore store, SimHistory present) {
        boolean hasSameLog = recovered.lastIndex() >= previousEnd && !store.isDamaged() && present.equals(history);
        // The power may have failed after a start that did not succeed, and taken the record of the previous run.
        changedIndex = hasSameLog && boot == store.bootId() ? changedIndex : 0;
        recoveredIndex = recovered.lastIndex();
        boot = store.bootId();
        history = present;
    }

    /** @return whether the result of that command is to differ */
    boolean onCommand(long index) {
        lastCommand = index > recoveredIndex ? index : 0;
        hasDiffered |= index == changedIndex;
        return index == changedIndex;
    }

    /** A replay may begin at that snapshot. */
    void onSnapshot() {
        lastCommand = 0;
    }

    /** Another member's state replaces all that was computed. */
    void onInstalled() {
        lastCommand = 0;
        changedIndex = 0;
        hasDiffered = false;
    }
}
