package io.balsa.internal.membership;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.spi.RestoredTerms;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The nodes that go on together after a majority was lost. All that a recovery writes follows from this list, so machines that are given the
 * same list agree without a word between them. Immutable.
 */
public final class Survivors {
    /** As logs are compared in elections (Raft §5.4.1). Of equal ones the lowest id is the best. */
    private static final Comparator<Survivor> WORST_FIRST = Comparator.<Survivor>comparingLong(
                    survivor -> survivor.last().term())
            .thenComparingLong(survivor -> survivor.last().index())
            .thenComparingInt(survivor -> -survivor.id());

    private static final String LEAVE_OUT = ": leave one of them out, on all machines";

    private final List<Survivor> ranked;
    private final String context;
    private final boolean areSelected;

    /** @throws IllegalArgumentException when there is none, an id or an address stands twice, or two have different histories */
    public Survivors(List<Survivor> all) {
        this(all, "", false);
    }

    /**
     * The survivors of one group of hosts.
     *
     * @param context what else all machines must agree on; it goes into the {@link #name}
     * @param areSelected whether the caller has settled who is a member, and of which generation
     */
    public Survivors(List<Survivor> all, String context, boolean areSelected) {
        this.context = context;
        this.areSelected = areSelected;
        ranked = all.stream().sorted(WORST_FIRST).toList();
        long ids = all.stream().map(Survivor::id).distinct().count();
        long addresses = all.stream().map(Survivor::address).distinct().count();
        if (all.isEmpty() || ids < all.size() || addresses < all.size()) {
            throw new IllegalArgumentException("name each survivor once, and each with an address of its own");
        }
        all.forEach(one -> all.forEach(other -> requireOneHistory(one, other)));
    }

    private static void requireOneHistory(Survivor one, Survivor other) {
        if (HistoryId.differ(one.history(), other.history())) {
            throw new IllegalArgumentException("the logs of node " + one.id() + " and node " + other.id()
                    + " began with different bootstraps or backups" + LEAVE_OUT);
        }
    }

    /** Whose log the cluster goes on with. */
    public Survivor best() {
        return ranked.getLast();
    }

    /** In rising order. */
    public List<Integer> ids() {
        return ranked.stream().map(Survivor::id).sorted().toList();
    }

    /** The same on all machines that were given the same survivors, in whatever order. */
    public String name() {
        String words = ranked.stream().map(survivor -> survivor.word("")).collect(Collectors.joining(" "));
        return Long.toHexString(Survivor.checksumOf(words + context));
    }

    /** The new name of a member's data directory. Who is no survivor never has it. */
    Renaming.Name directoryOf(int id, SurvivingLog log) {
        return directoryOf(id, ids().contains(id) ? find(id).generation() : log.generationOf(id));
    }

    /** That name for a former member, which must take it before it can return. */
    public Renaming.Name directoryOf(int id, int generation) {
        return new Renaming.Name(Survivor.checksumOf(name() + " " + id), generation);
    }

    /** Of the entry that a survivor appends: beyond every term that any of them knows, and highest for the best log. */
    long termOf(int id) {
        return firstTerm() + ranked.indexOf(find(id));
    }

    /** Of the history that they begin. */
    long firstTerm() {
        long known = ranked.stream().mapToLong(Survivor::term).max().orElseThrow();
        return RestoredTerms.termAfter(known, 0);
    }

    /** Whether that is the id and the address of a survivor. */
    public boolean includes(Member member) {
        return ranked.stream()
                .anyMatch(one -> one.id() == member.id() && one.address().equals(member.address()));
    }

    /** The {@link HistoryId} that they get in a drill. */
    public long drillId() {
        return HistoryId.ofDrill(Long.parseLong(name(), 16));
    }

    /**
     * What that entry says. The best log names the survivors. Every other one names a joint configuration whose old half is the best
     * survivor alone. So nobody is elected without that one's vote, which goes to no other log. The entry is overwritten then.
     */
    Membership membersFor(SurvivingLog log) {
        List<Member> voters = ranked.stream().map(one -> member(one, log)).toList();
        boolean isBest = log.survivor().id() == best().id();
        return new Membership(voters, isBest ? List.of() : List.of(voters.getLast()), List.of());
    }

    private static Member member(Survivor survivor, SurvivingLog log) {
        Member known = log.members().find(survivor.id());
        return new Member(
                survivor.id(), survivor.address(), known == null ? Member.DEFAULT_PRIORITY : known.priority());
    }

    /** @throws IllegalArgumentException when the node of that log cannot go on with these; the message says why */
    public void check(SurvivingLog log) {
        Survivor now = log.survivor();
        Survivor named = find(now.id());
        long term = termOf(now.id());
        boolean isAsNamed = now.address().equals(named.address())
                && (areSelected || now.generation() == named.generation())
                && now.last().equals(named.last())
                && now.committed().equals(named.committed());
        if (!isAsNamed || log.writtenTerm() >= term && !log.endsWith(term, membersFor(log))) {
            throw new IllegalArgumentException("node " + now.id()
                    + " has changed since its token was printed: stop all survivors, have each print its token"
                    + " again, and give the new tokens to all of them");
        }
        ranked.forEach(other -> check(other, log, now.id()));
    }

    private void check(Survivor other, SurvivingLog log, int id) {
        boolean isBest = id == best().id();
        // A log that is behind need not know who joined later.
        boolean mayBeNew = !isBest && !log.taken().contains(other.id());
        if (!areSelected && log.members().find(other.id()) == null && !mayBeNew) {
            throw new IllegalArgumentException(
                    "node " + other.id() + " is not a member according to the log of node " + id + LEAVE_OUT);
        }
        if (other.generation() < log.generationOf(other.id())) {
            throw new IllegalArgumentException("node " + other.id()
                    + " has data from before its readmission, according to the log of node " + id + LEAVE_OUT);
        }
        // The newest log of a minority may lack what was committed (Raft, Figure 8).
        if (isBest && !log.has(other.committed())) {
            throw new IllegalArgumentException(
                    "node " + other.id() + " has a snapshot of entries that node " + id + " lacks" + LEAVE_OUT);
        }
    }

    private Survivor find(int id) {
        return ranked.stream()
                .filter(survivor -> survivor.id() == id)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "node " + id + " is not among the survivors: name all of them, this one too"));
    }
}
