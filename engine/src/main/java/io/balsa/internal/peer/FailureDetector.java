package io.balsa.internal.peer;

import io.balsa.api.Member;
import io.balsa.api.MemberStatus;
import io.balsa.api.Membership;
import io.balsa.api.RaftListener;
import io.balsa.internal.core.Quiescence;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which members answer. A leader hears from every member all the time. Followers hear only from the leader, so a member that was
 * silent for an election timeout is probed. Loop thread.
 */
public final class FailureDetector {
    private static final long NS_PER_MS = 1_000_000;
    /** Election timeouts without a word before a member counts as gone. */
    private static final int PATIENCE = 4;

    private final RaftListener listener;
    private final Introductions introductions;
    private final long askAfterNs;
    private Entry[] entries = new Entry[0];
    private long nowNs;
    private long lookedAtNs;
    private boolean isStarted;
    private boolean hasChanged;

    private static final class Entry {
        private final int id;
        private long heardAtNs;
        private boolean wasHeard;
        private boolean answers;
        private boolean isTold;

        private Entry(int id, long nowNs) {
            this.id = id;
            this.heardAtNs = nowNs;
        }
    }

    public FailureDetector(RaftListener listener, Introductions introductions, long electionTimeoutNs) {
        this.listener = listener;
        this.introductions = introductions;
        this.askAfterNs = electionTimeoutNs;
    }

    /** A configuration took effect: who stays keeps what is known of it. */
    public void onMembership(Membership membership) {
        List<Member> all = membership.all();
        Entry[] next = new Entry[all.size()];
        for (int i = 0; i < next.length; i++) {
            Entry known = find(all.get(i).id());
            next[i] = known == null ? new Entry(all.get(i).id(), nowNs) : known;
        }
        long heardBefore = answering(0);
        entries = next;
        // A silent member that leaves no longer hides another with the same bit.
        hasChanged |= (answering(0) & ~heardBefore) != 0;
    }

    /** Also tracks the voters of a configuration that the log has not reached, until the next one takes effect. */
    public void watchVoters(Membership ahead) {
        watch(ahead.voters());
        watch(ahead.outgoing());
    }

    private void watch(List<Member> members) {
        for (int i = 0; i < members.size(); i++) {
            int id = members.get(i).id();
            if (find(id) == null) {
                entries = Arrays.copyOf(entries, entries.length + 1);
                entries[entries.length - 1] = new Entry(id, nowNs);
            }
        }
    }

    /** Before a turn that may come long after the last one. Without this, its frames count as heard at the time of that one. */
    public void onResumed(long turnNs) {
        nowNs = turnNs;
    }

    /** Asks a member whether it is there, although it has not been silent for long. */
    public void probe(int member) {
        introductions.introduceAgain(member);
    }

    /** A frame of a member was admitted. */
    public void onHeard(int member) {
        for (Entry entry : entries) {
            if (entry.id == member) {
                entry.heardAtNs = nowNs;
                if (!entry.answers) {
                    entry.answers = true;
                    entry.wasHeard = true;
                    entry.isTold = true;
                    hasChanged = true;
                    listener.onMember(member, true);
                }
            }
        }
    }

    /** Asks who is silent, and tells who is gone. Once a turn. */
    public void look(int self, long turnNs) {
        nowNs = turnNs;
        if (!isStarted) {
            isStarted = true;
            lookedAtNs = nowNs;
            for (Entry entry : entries) {
                entry.heardAtNs = nowNs;
            }
        }
        long sinceNs = nowNs - lookedAtNs;
        if (sinceNs < askAfterNs) {
            return;
        }
        lookedAtNs = nowNs;
        for (Entry entry : entries) {
            if (entry.id != self) {
                // While this node stood still nobody could be heard.
                entry.heardAtNs = Math.min(nowNs, entry.heardAtNs + Math.max(0, sinceNs - 2 * askAfterNs));
                look(entry);
            }
        }
    }

    private void look(Entry entry) {
        long silentNs = nowNs - entry.heardAtNs;
        if (silentNs >= askAfterNs) {
            introductions.introduceAgain(entry.id);
        }
        if (silentNs >= PATIENCE * askAfterNs && (entry.answers || !entry.isTold)) {
            entry.answers = false;
            entry.isTold = true;
            hasChanged = true;
            listener.onMember(entry.id, false);
        }
    }

    /** The group has no heartbeats: a member that answered counts as heard when its host was. */
    public void onHostsHeard(Quiescence.Hosts hosts) {
        for (Entry entry : entries) {
            if (entry.answers && hosts.heardAtNs(entry.id) - entry.heardAtNs > 0) {
                entry.heardAtNs = hosts.heardAtNs(entry.id);
            }
        }
    }

    /** Whether a member was heard lately, and listened to. */
    boolean answers(int member) {
        Entry entry = find(member);
        return entry != null && entry.answers;
    }

    /** The members that answer, as {@code AppendReply.heardMembers} has them. */
    public long answering(int self) {
        long heard = 0;
        long unheard = 0;
        for (Entry entry : entries) {
            heard |= entry.answers ? 1L << entry.id : 0;
            unheard |= entry.answers || entry.id == self ? 0 : 1L << entry.id;
        }
        return heard & ~unheard;
    }

    /** Whether a member fell silent or spoke again since this was asked last. */
    public boolean hasChanged() {
        boolean changed = hasChanged;
        hasChanged = false;
        return changed;
    }

    /** Whether a member has not been heard for some election timeouts. */
    public boolean isSilent(int member) {
        Entry entry = find(member);
        return entry != null && entry.isTold && !entry.answers;
    }

    /** How a member stands; {@code lag} and {@code roundTripNs} are the caller's to know. */
    public MemberStatus status(int member, long lag, long roundTripNs) {
        Entry entry = find(member);
        if (entry == null || !entry.wasHeard) {
            return new MemberStatus(member, false, MemberStatus.UNKNOWN, lag, roundTripNs, false);
        }
        return new MemberStatus(member, entry.answers, (nowNs - entry.heardAtNs) / NS_PER_MS, lag, roundTripNs, false);
    }

    private @Nullable Entry find(int member) {
        for (Entry entry : entries) {
            if (entry.id == member) {
                return entry;
            }
        }
        return null;
    }
}
