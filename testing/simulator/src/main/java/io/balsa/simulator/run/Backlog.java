package io.balsa.simulator.run;

import io.balsa.simulator.Node;
import io.balsa.simulator.Registers;
import io.balsa.simulator.Timing;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.spi.EntryFrame;

/**
 * What followers lack of their leader's log, and how long catching up may take. A plan may allow one entry a message and one
 * message under way, so a bound that knows nothing of the entries would be wrong for some plan.
 */
final class Backlog {
    /** Of what the load writes. */
    private static final int USUAL_ENTRY_BYTES = EntryFrame.frameLength(Registers.LONG_LENGTH);

    private static final int SMALL_SNAPSHOT_BYTES = 1024;
    private static final int PART_BYTES = 256 * 1024;
    private static final int STEPS_OF_A_TRANSFER = 4;
    private static final int STEPS_OF_A_PART = 3;
    private static final int TRANSFERS = 2;
    private static final long SNAPSHOT_PAUSE_NS = 10_000_000_000L;
    /** Election timeouts after which a member that sends nothing more is left. */
    private static final int GIVEN_UP_AFTER = 20;
    /** Check intervals for which a snapshot waits for a second member with its state. */
    private static final int WITNESS_INTERVALS = 3;
    /** A sync may have to wait for the one before it. */
    private static final int SYNCS = 2;

    private final int entriesOfMessage;
    private final int appliesOfTurn;
    private final long roundTripNs;
    private final long tickNs;
    private final long readNs;
    private final long installNs;

    Backlog(Parameters parameters) {
        int entryBytes = parameters.get(Parameter.LENGTHS_PERCENT) == 0
                ? USUAL_ENTRY_BYTES
                : EntryFrame.frameLength(parameters.get(Parameter.COMMAND_BYTES));
        entriesOfMessage = Math.max(1, parameters.get(Parameter.APPEND_BYTES) / entryBytes);
        appliesOfTurn = parameters.get(Parameter.APPLIES_PER_TURN);
        tickNs = parameters.us(Parameter.TICK_US);
        long delayNs = parameters.us(Parameter.MIN_DELAY_US) + parameters.us(Parameter.DELAY_SPREAD_US);
        readNs = Timing.DEFAULT.read().maxNs();
        installNs = installNs(parameters, delayNs);
        roundTripNs = readNs + 2 * delayNs + SYNCS * parameters.us(Parameter.MAX_SYNC_US) + tickNs;
    }

    /**
     * One that lacks what the leader's log has no more waits until an interrupted transfer is given up, and fetches a snapshot part after
     * part; more than once, when the log moves on meanwhile.
     */
    private long installNs(Parameters parameters, long delayNs) {
        long bytes = parameters.get(Parameter.SNAPSHOT_FILL_BYTES) + SMALL_SNAPSHOT_BYTES;
        long parts = bytes / PART_BYTES + 1;
        long sendingNs = bytes * 1_000_000_000L / parameters.get(Parameter.SNAPSHOT_RATE);
        long electionNs = parameters.ns(Parameter.ELECTION_MS);
        long steps = STEPS_OF_A_TRANSFER + STEPS_OF_A_PART * parts;
        long stepNs = parameters.us(Parameter.SNAPSHOT_WORK_US) + 2 * delayNs + 2 * tickNs + electionNs;
        long witnessNs = WITNESS_INTERVALS * parameters.ns(Parameter.CHECK_MS);
        return GIVEN_UP_AFTER * electionNs + TRANSFERS * (witnessNs + sendingNs + steps * stepNs);
    }

    /**
     * For all followers at a time: one message after the other, each read from the leader's disk, there and back; then one read of
     * the own disk after the other for what is applied, which are of a message's length, and a tick for what is applied in a turn.
     * Those that need a snapshot share the rate at which one node sends them.
     */
    long patienceNs(Node leader, Iterable<Node> nodes) {
        long patienceNs = 0;
        long snapshotsNs = 0;
        boolean hasLosses = false;
        int harmed = 0;
        for (Node node : nodes) {
            if (node.isUp()) {
                patienceNs = Math.max(patienceNs, patienceNs(leader, node));
                snapshotsNs += node.isMissingState() || mayNeedSnapshot(leader, node) ? installNs : 0;
                hasLosses |= node.storage().hasLostSnapshots();
                harmed += node.storage().harmedSnapshotCount();
            }
        }
        if (hasLosses && snapshotsNs > 0) {
            // Each damaged snapshot may be sent in vain before its sender knows.
            snapshotsNs += harmed * installNs;
        }
        return snapshotsNs + patienceNs;
    }

    /** A diverged node writes a snapshot, and so does its leader, perhaps after the pause that follows a failure. Then it is fetched. */
    long repairNs() {
        return 2 * (SNAPSHOT_PAUSE_NS + installNs);
    }

    /** A damaged node fetches that many entries, or a snapshot. */
    long refetchNs(long entries) {
        return installNs + (entries / entriesOfMessage + 1) * (roundTripNs + readNs);
    }

    /** The log that the newest snapshot stands for may be purged as soon as there is another one. */
    private static boolean mayNeedSnapshot(Node leader, Node follower) {
        long last = follower.lastIndex();
        return last < leader.firstIndex() - 1
                || leader.snapshots().stream().anyMatch(snapshot -> last < snapshot.index());
    }

    private long patienceNs(Node leader, Node follower) {
        long agreed = agreement(leader, follower);
        long missing = leader.lastIndex() - agreed;
        // At worst every entry that is too many has a term of its own, and going back takes a message for each.
        long messages = missing / entriesOfMessage + 1 + follower.lastIndex() - agreed;
        long toApply = leader.lastIndex() - follower.appliedIndex();
        long reads = toApply / entriesOfMessage + 1;
        long turns = toApply / appliesOfTurn + 1;
        return messages * roundTripNs + reads * readNs + turns * tickNs;
    }

    /** Two logs with an entry of one index and term are equal up to there. */
    private static long agreement(Node leader, Node follower) {
        long index = Math.min(leader.lastIndex(), follower.lastIndex());
        long known = Math.max(leader.firstIndex(), follower.firstIndex()) - 1;
        // What either has purged was committed, and so is equal.
        while (index > known && leader.termAt(index) != follower.termAt(index)) {
            index--;
        }
        return index;
    }
}
