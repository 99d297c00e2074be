package io.balsa.simulator.trace;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** How many events each checker has judged and exempted, in one run or in many. It has no effect on a run. One thread. */
public final class Judgements {
    private final Map<String, Count> counts = new TreeMap<>();
    private final Set<String> situations = new TreeSet<>();

    /** The events of one checker. */
    public static final class Count {
        private long judged;
        private long exempted;

        private Count() {}

        /** Counts an event that the checker could have failed on. */
        public void judge() {
            judged++;
        }

        /** Counts an event that the checker would have judged, but excuses. */
        public void exempt() {
            exempted++;
        }

        /** Counts an event as one or the other. */
        public void judgeUnless(boolean isExempt) {
            if (isExempt) {
                exempt();
            } else {
                judge();
            }
        }

        /** Adds the events of another run. */
        public void add(long moreJudged, long moreExempted) {
            judged += moreJudged;
            exempted += moreExempted;
        }

        public long judged() {
            return judged;
        }

        public long exempted() {
            return exempted;
        }
    }

    /** The count of that checker, which begins at zero. */
    public Count of(String checker) {
        return counts.computeIfAbsent(checker, _ -> new Count());
    }

    /** Records a rare situation, so that a regression can prove that it still gets there. */
    public void reach(String situation) {
        situations.add(situation);
    }

    public Set<String> situations() {
        return situations;
    }

    /** Adds the counts of another run. */
    public void add(Judgements other) {
        situations.addAll(other.situations);
        other.counts.forEach((checker, count) -> of(checker).add(count.judged, count.exempted));
    }
}
