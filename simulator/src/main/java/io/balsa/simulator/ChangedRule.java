package io.balsa.simulator;

import io.balsa.node.StateMachineException;
import io.balsa.simulator.machine.Incarnation;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.spi.Recovered;
import java.time.Duration;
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
    private final Host host;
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

    ChangedRule(Host host) {
        this.host = host;
    }

    public static ChangedRule of(Node node) {
        return node.host().rule;
    }

    /** For its next start. @return false when the checks are off */
    public boolean install() {
        isInstalled = host.simulation.divergences.config() != null;
        return isInstalled;
    }

    /** Ends the fault. A node that has computed the other result is killed. */
    public void heal() {
        isInstalled = false;
        changedIndex = 0;
        if (hasDiffered && host.isUp()) {
            host.node.crash();
        }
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
    boolean isReplaying() {
        return host.node.appliedIndex() < recoveredIndex
                || (host.process() instanceof Incarnation process
                        && process.loop().service().isUnverified());
    }

    /** While the host still has its previous process. Hosts call it repeatedly. */
    void beforeStart(@Nullable Incarnation previous) {
        if (host.wasMadeToDiverge) {
            // Its replay does differ, and the operator accepts that.
            host.store.dropReplayRecord(host.simulation.groupId());
        }
        if (previous != null) {
            boolean isRecorded = boot == host.store.bootId()
                    && previous.loop().divergence().isBetweenEntries()
                    && !Divergences.wasCaused(host.node);
            changedIndex = isInstalled && isRecorded ? lastCommand : 0;
            previousEnd = previous.loop().appliedIndex();
            isInstalled = false;
        }
        hasDiffered = false;
        lastCommand = 0;
    }

    void onStarted(Recovered recovered) {
        boolean hasSameLog = recovered.lastIndex() >= previousEnd
                && !host.store.isDamaged()
                && host.node.history().equals(history);
        changedIndex = hasSameLog ? changedIndex : 0;
        recoveredIndex = recovered.lastIndex();
        boot = host.store.bootId();
        history = host.node.history();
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

    void onEnded() {
        if (hasDiffered && isRefusal(host.failure)) {
            host.simulation.in(Duration.ZERO, () -> {
                if (hasDiffered && !host.node.isUp()) {
                    host.node.start();
                }
            });
        }
    }
}
