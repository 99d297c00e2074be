package io.balsa.visualizer.recording;

import io.balsa.api.Membership;
import io.balsa.visualizer.recording.Writing.Appended;
import io.balsa.visualizer.recording.Writing.Began;
import io.balsa.visualizer.recording.Writing.Ended;
import io.balsa.visualizer.recording.Writing.Line;
import io.balsa.visualizer.recording.Writing.Note;
import io.balsa.visualizer.recording.Writing.Truncated;
import io.balsa.visualizer.recording.Writing.Turn;
import io.balsa.visualizer.recording.Writing.Voted;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a journal says of its node at a moment, in the fields that {@link NodeRecord} has too. */
final class Written {
    /** The end of the log with which a film begins. */
    private static final int MOST_LINES = 200;

    private static final String DOWN = "DOWN";

    private final int id;
    private final WrittenTerms terms = new WrittenTerms();
    private final NavigableMap<Long, Membership> configurations = new TreeMap<>();
    private final NavigableMap<Long, Line> newestLines = new TreeMap<>();
    private long incarnation;
    private long term;
    private int votedFor;
    private int leader;
    private long first = 1;
    private long last;
    private long lastTerm;
    private long commit;
    private String role = DOWN;

    Written(int id) {
        this.id = id;
    }

    long last() {
        return last;
    }

    long lastTerm() {
        return lastTerm;
    }

    /** As the log says; null when that part of it is gone. */
    @Nullable
    Membership members() {
        Map.Entry<Long, Membership> latest = configurations.lastEntry();
        return latest == null ? null : latest.getValue();
    }

    /** Whether the entry of {@link #members} is committed. */
    boolean areMembersCommitted() {
        return configurations.higherKey(commit) == null;
    }

    /** Every field. */
    void show(Moment moment) {
        moment.node(id)
                .put("up", !role.equals(DOWN))
                .put("paused", false)
                .put("trouble", "")
                .put("full", false)
                .put("repairs", "")
                .put("role", role)
                .put("term", term)
                .put("vote", votedFor)
                .put("leader", leader)
                .put("first", first)
                .put("last", last)
                .put("durable", last)
                .put("commit", commit)
                .put("applied", commit)
                .putNull("campaigns")
                .set("peers", Json.object())
                .set("snapshots", Json.array())
                .put("failure", "");
        showMembers(moment);
        newestLines.values().forEach(line -> show(moment, line));
    }

    private void showMembers(Moment moment) {
        Membership members = members();
        if (members == null) {
            moment.node(id).putNull("members");
        } else {
            moment.node(id).set("members", NodeRecord.members(members));
        }
    }

    private void show(Moment moment, Line line) {
        moment.appended(id, line.index(), line.term(), line.words());
    }

    void take(Moment moment, Note note, Elections elections) {
        switch (note.deed()) {
            case Began began -> begin(moment, began);
            case Ended ended -> {
                moment.say("node " + id + " wrote nothing more: it was killed, or stopped");
                moment.node(id).put("up", false);
                become(moment, DOWN, 0);
            }
            case Voted voted -> vote(moment, voted);
            case Truncated truncated -> {
                moment.say("node " + id + " removes its entries from " + truncated.fromIndex() + " on");
                cutFrom(moment, truncated.fromIndex());
            }
            case Appended appended -> append(moment, appended, elections);
        }
    }

    /** A life, or only another file of one. */
    private void begin(Moment moment, Began began) {
        if (began.nextIndex() <= last) {
            cutFrom(moment, began.nextIndex());
        } else if (began.nextIndex() > last + 1) {
            beginAfter(moment, began.nextIndex() - 1);
        }
        if (began.incarnation() == incarnation) {
            return;
        }
        incarnation = began.incarnation();
        term = began.term();
        votedFor = began.votedFor();
        moment.say("node " + id + " starts, life " + incarnation + " of its directory");
        moment.node(id).put("up", true).put("term", term).put("vote", votedFor);
        become(moment, "FOLLOWER", 0);
    }

    /** Whatever was there before, a snapshot has it now. */
    private void beginAfter(Moment moment, long index) {
        remove(moment, 1);
        first = index + 1;
        commit = index;
        moment.node(id).put("first", first).put("commit", commit).put("applied", commit);
        endAt(moment, index);
    }

    private void vote(Moment moment, Voted voted) {
        term = voted.term();
        votedFor = voted.votedFor();
        moment.node(id).put("term", term).put("vote", votedFor);
        if (votedFor != 0) {
            moment.say("node " + id + " votes for " + (votedFor == id ? "itself" : "node " + votedFor) + " in term "
                    + term);
        }
        become(moment, votedFor == id ? "CANDIDATE" : "FOLLOWER", 0);
    }

    private void cutFrom(Moment moment, long index) {
        remove(moment, index);
        endAt(moment, index - 1);
    }

    private void remove(Moment moment, long fromIndex) {
        terms.cutFrom(fromIndex);
        newestLines.tailMap(fromIndex, true).clear();
        moment.truncated(id, fromIndex);
        configurations.tailMap(fromIndex, true).clear();
        showMembers(moment);
    }

    private void endAt(Moment moment, long index) {
        last = index;
        lastTerm = terms.last();
        moment.node(id).put("last", last).put("durable", last);
    }

    private void append(Moment moment, Appended appended, Elections elections) {
        for (Turn turn : appended.turns()) {
            terms.add(turn.index(), turn.term());
            Membership members = turn.members();
            if (members != null) {
                configurations.put(turn.index(), members);
                showMembers(moment);
            }
        }
        for (Line line : appended.entries()) {
            newestLines.put(line.index(), line);
            show(moment, line);
        }
        while (newestLines.size() > MOST_LINES) {
            newestLines.pollFirstEntry();
        }
        endAt(moment, appended.entries().getLast().index());
        // One that catches up gets entries of earlier terms from the present leader.
        int sender = elections.leaderOf(Math.max(term, lastTerm));
        become(moment, sender == id ? "LEADER" : "FOLLOWER", sender);
    }

    private void become(Moment moment, String part, int known) {
        if (known != leader) {
            leader = known;
            moment.node(id).put("leader", leader);
        }
        if (!part.equals(role)) {
            role = part;
            moment.node(id).put("role", part);
            if (part.equals("LEADER") || part.equals("CANDIDATE")) {
                moment.say("node " + id + " is " + part + " in term " + term);
            }
        }
    }

    /** A majority has the newest log up to an index. As far as this one is equal, its node may have been told so. */
    void commit(Moment moment, Written newest, long committed) {
        if (Math.min(committed, last) <= commit) {
            return;
        }
        long own = terms.agreement(newest.terms, Math.min(committed, last));
        if (own > commit) {
            commit = own;
            moment.node(id).put("commit", commit).put("applied", commit);
        }
    }
}
