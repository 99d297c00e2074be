package io.balsa.visualizer.recording;

import io.balsa.api.Membership;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** What each node is to the cluster, by the configuration of the newest log. A node's own may be outdated, or empty. */
final class Standings {
    enum Standing {
        VOTER("a voter"),
        LEARNER("a learner"),
        JOINING("joining: no configuration names it"),
        LEAVING("leaving: it votes only in the old half of a joint configuration"),
        REMOVED("removed");

        private final String words;

        Standing(String words) {
            this.words = words;
        }
    }

    private final Map<Integer, Standing> standings = new TreeMap<>();
    /** Those that a committed configuration has named. Any other node that is no member has never joined. */
    private final Set<Integer> admitted = new TreeSet<>();
    /** The last configuration whose members were all admitted. Nearly every event has the same. */
    private @Nullable Membership settled;

    /** @param isAdmitted whether a member is one by a committed configuration */
    void look(Moment moment, Collection<Integer> nodes, Membership members, IntPredicate isAdmitted) {
        if (members.equals(settled) && nodes.size() == standings.size()) {
            return;
        }
        for (int id : nodes) {
            if (Voters.ids(members.outgoing()).contains(id) || members.find(id) != null && isAdmitted.test(id)) {
                admitted.add(id);
            }
            Standing now = standingIn(members, id);
            Standing before = standings.put(id, now);
            if (now != before) {
                show(moment, id, now);
                if (before != null) {
                    moment.say("node " + id + " is now " + now.words);
                }
            }
        }
        settled = admitted.containsAll(Voters.ids(members.all())) ? members : null;
    }

    private Standing standingIn(Membership members, int id) {
        if (members.find(id) == null) {
            return admitted.contains(id) ? Standing.REMOVED : Standing.JOINING;
        }
        boolean isLearner = Voters.ids(members.learners()).contains(id);
        if (Voters.ids(members.outgoing()).contains(id)) {
            // One that is being demoted stays a member.
            return isLearner || Voters.ids(members.voters()).contains(id) ? Standing.VOTER : Standing.LEAVING;
        }
        return isLearner ? Standing.LEARNER : Standing.VOTER;
    }

    Standing of(int id) {
        return standings.getOrDefault(id, Standing.JOINING);
    }

    void tellAll(Moment all) {
        standings.forEach((id, standing) -> show(all, id, standing));
    }

    private static void show(Moment moment, int id, Standing standing) {
        moment.node(id).put("standing", standing.name().toLowerCase(Locale.ROOT));
    }
}
