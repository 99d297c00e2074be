package io.balsa.simulator.plan;

import io.balsa.simulator.Simulation;
import io.balsa.simulator.trace.Judgements;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** What must come about in time, once everything is healed or although something stays wrong. */
public enum Demand {
    EVERY_NODE_UP,
    ONE_LEADER_THAT_ALL_FOLLOW,
    EQUAL_LOGS,
    EQUAL_COMMIT_INDEXES,
    EVERYTHING_APPLIED,
    EQUAL_STATES,
    /** A node whose state machine has diverged is fenced, and gets the majority's state. Disputes end, and copies are confirmed. */
    A_DIVERGED_NODE_REPAIRED,
    NO_CHANGE_UNDER_WAY,
    NO_REMOVED_NODE_RUNS,
    AN_OUTCOME_FOR_EACH_CALL,
    A_WRITE_ACKNOWLEDGED,
    A_READ_ANSWERED,
    /** A call whose request or answer is lost under the same leader ends long before its timeout. */
    A_LOST_CALL_RECOVERED,
    /** A remote client that knows the members tries no former one while they elect a leader. */
    A_FAILOVER_AMONG_MEMBERS,
    /** Whoever did not hear the newest message to its session was told that it missed some. */
    EVERY_GAP_TOLD,
    /** The state machine hears the end of each session whose client kept it alive and is gone. */
    EVERY_SESSION_ENDS,
    /** After a scrub, every node has only intact snapshots, and one of them reaches its log. */
    INTACT_SNAPSHOTS,
    /** After a scrub, every member has durable files with the events that a cursor holds, if another member has them. */
    HELD_EVENTS_COPIED,
    /** Every running node has repaired the damage to its journal, and can read each entry of its log. */
    REPAIRED_JOURNALS,
    /** Once every member runs the present release and no hold is left, all of them have its version. */
    A_RAISED_VERSION,
    /** A learner that follows its leader reports a lag of less than two election timeouts. */
    A_CURRENT_LEARNER,
    /** Of written plans: {@link DemandAction.ElectWithin}. */
    A_LEADER_ELECTED,
    /** Of written plans: {@link LoadAction.FatalQuery}. */
    A_QUERY_ENDS_ONE_MEMBER,
    /** On sound links no follower gives up a leader that still leads, whatever their timeouts: {@link DemandAction.KeepFollowers}. */
    FOLLOWERS_STAY,
    /** Readers get their events beside a hung disk and from any checkpoint, and a name has only its share of cursors: {@link DemandAction.ServeReaders}. */
    READERS_SERVED,
    /** While a minority has full disks, another node leads, and writes and reads through every node succeed. */
    A_FULL_MINORITY_STOPS_NOBODY,
    /** While all disks are full, a write through any node is refused for that reason. */
    A_FULL_MAJORITY_REFUSES,
    /** While all disks are full, reads and commands that free space succeed, also after the leader has restarted. */
    A_FULL_MAJORITY_SERVES,
    /** Although something stays wrong, as all that follow. */
    A_LEADER_STAYS,
    A_MAJORITY_COMMITS,
    A_LEADER_STANDS,
    AN_OUTCOME_IN_A_MINORITY,
    A_WRITE_THROUGH_A_MEMBER,
    A_READ_THROUGH_A_MEMBER;

    /** {@code equal-logs}, for each. */
    public static List<String> words() {
        return Arrays.stream(values()).map(Demand::word).toList();
    }

    /** How often it was demanded in that simulation, and how often waived. */
    public Judgements.Count in(Simulation simulation) {
        return simulation.judgements.of(word());
    }

    /** {@code equal-logs}. */
    public String word() {
        return toString().replace(' ', '-');
    }

    /** {@code equal logs}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
