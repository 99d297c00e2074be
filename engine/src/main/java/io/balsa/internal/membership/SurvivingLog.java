package io.balsa.internal.membership;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.spi.Recovered;
import io.balsa.spi.RestoredTerms;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * How far the log of a stopped node reaches, and whom it names. Entries of recoveries that no leader followed are left out: their terms are
 * high, and would let a short log pass for the best.
 */
public final class SurvivingLog {
    private final Member self;
    private final Recovered held;
    private final Configurations configurations;
    private final int generation;
    private final long history;
    private final Entry last;
    private final Entry committed;

    /**
     * @param file   the members as the node's file names them
     * @param newest snapshot; null for none
     * @param note   {@link OwnIncarnation#NOTE}; null for none
     * @param historyNote {@link History#NOTE}; null for none
     * @throws IllegalArgumentException when the file does not name the node
     */
    public SurvivingLog(
            int id,
            Membership file,
            Recovered held,
            @Nullable SnapshotHead newest,
            byte @Nullable [] note,
            byte @Nullable [] historyNote) {
        Member named = file.find(id);
        if (named == null) {
            throw new IllegalArgumentException("balsa.cluster.members does not name node " + id);
        }
        this.self = named;
        this.held = held;
        generation = OwnIncarnation.generationIn(note);
        long noted = History.idIn(historyNote);
        history = HistoryId.isCommitted(noted) ? noted : HistoryId.UNKNOWN;
        configurations = new Configurations(file, held);
        if (newest != null && replaces(newest, held)) {
            configurations.beginAfter(newest);
            committed = new Entry(newest.term(), newest.index());
            last = committed;
        } else {
            committed = entryAt(Math.max(held.firstIndex() - 1, newest == null ? 0 : newest.index()));
            long index = held.lastIndex();
            while (index > committed.index() && isOfRecovery(index)) {
                index--;
            }
            configurations.truncateFrom(index + 1);
            last = entryAt(index);
        }
    }

    /** Whether the node begins its log anew behind that snapshot when it starts. */
    static boolean replaces(SnapshotHead head, Recovered held) {
        boolean isReached = head.index() <= held.lastIndex() && termAt(held, head.index()) == head.term();
        return head.index() >= held.firstIndex() && !isReached;
    }

    private static long termAt(Recovered held, long index) {
        long term = 0;
        for (Recovered.TermRun run : held.runs()) {
            term = run.firstIndex() <= index ? run.term() : term;
        }
        return term;
    }

    private Entry entryAt(long index) {
        return new Entry(termAt(held, index), index);
    }

    /** A recovery writes a configuration in a term of its own, and in a host's catalogue a command after it. */
    private boolean isOfRecovery(long index) {
        return beginsRecovery(index)
                || (index > held.firstIndex()
                        && termAt(held, index) == termAt(held, index - 1)
                        && beginsRecovery(index - 1));
    }

    private boolean beginsRecovery(long index) {
        return termAt(held, index) >= RestoredTerms.termAfter(termAt(held, index - 1), 0)
                && held.configurations().stream().anyMatch(entry -> entry.index() == index);
    }

    /** What the other survivors have to know. */
    public Survivor survivor() {
        return new Survivor(
                self.id(), self.address(), last, committed, Math.max(held.term(), last.term()), generation, history);
    }

    /** Whether it has an entry that another node knows to be committed. */
    boolean has(Entry other) {
        return other.index() < committed.index()
                || other.equals(committed)
                || other.index() <= last.index() && other.equals(entryAt(other.index()));
    }

    /** The cluster time of its last entry; 0 if only a snapshot has that. */
    public long lastTimeMs() {
        return last.index() > held.lastIndex() || !last.equals(entryAt(last.index()))
                ? 0
                : TimeStamps.millis(held.clusterTimeMs());
    }

    /** The configuration in force at its end. */
    public Membership members() {
        return configurations.membership();
    }

    /** Its members at their addresses by the file, and again if the log has others. Also the other survivors of a recovery that it has not followed. */
    public List<Member> knownAddresses() {
        Stream<Member> recovered = held.configurations().stream()
                .filter(entry -> entry.index() > last.index() && termAt(held, entry.index()) > last.term())
                .flatMap(entry -> MembershipCodec.decode(new UnsafeBuffer(entry.payload()), 0).all().stream())
                .filter(member -> member.id() != self.id());
        return Stream.concat(Stream.concat(members().all().stream(), logged().all().stream()), recovered)
                .map(member -> new Member(member.id(), member.address(), Member.DEFAULT_PRIORITY))
                .distinct()
                .toList();
    }

    /** As {@link #members}, with the addresses that the log has. */
    public Membership logged() {
        return configurations.logged();
    }

    /** The address that the log has for this node, if the file gives it another, as it does to a copy; else null. */
    public @Nullable String formerAddress() {
        Member logged = logged().find(self.id());
        return logged == null || logged.address().equals(self.address()) ? null : logged.address();
    }

    /** The generation of a member, as that configuration names it. */
    public int generationOf(int id) {
        return configurations.generationOf(id);
    }

    /** Ids of all who ever were members. */
    public Set<Integer> taken() {
        return configurations.taken();
    }

    /** Term of the very last entry, which may be of a recovery. */
    long writtenTerm() {
        return Math.max(last.term(), termAt(held, held.lastIndex()));
    }

    /** Whether the very last entry has that term, and names these members. */
    boolean endsWith(long term, Membership members) {
        if (held.lastIndex() <= last.index() || writtenTerm() != term) {
            return false;
        }
        Recovered.ConfigurationEntry last = held.configurations().getLast();
        return MembershipCodec.decode(new UnsafeBuffer(last.payload()), 0).equals(members);
    }
}
