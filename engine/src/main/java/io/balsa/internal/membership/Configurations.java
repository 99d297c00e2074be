package io.balsa.internal.membership;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The configurations of the log (Raft §6): the latest one in the log is in force, committed or not, and truncation restores
 * exactly the one before. Below the log's first lies the file's, which counts only until a leader has put it into the log.
 *
 * <p>Who is a member the log says. Where a member is and how soon it campaigns, the files say for every member that they name, as long as
 * nobody has changed the members through the cluster: the files are what an operator changes then when a machine moves. From the first such
 * change on the log says that too, unless the cluster has moved as a whole ({@link Relocation}).
 */
public final class Configurations {
    /** Of the entry that the first leader of a cluster writes from its file. */
    private static final long FIRST_INDEX = 1;

    private static final int[] NOBODY = {};

    /**
     * @param logged what the entry says; {@code membership} may have the file's addresses and priorities
     * @param taken  ids of all who were members by this entry or an earlier one
     * @param generations of the members that were readmitted, by id
     */
    private record At(
            long index,
            Membership logged,
            Membership membership,
            Set<Integer> taken,
            Map<Integer, Integer> generations) {}

    private final Membership file;
    private final List<At> history = new ArrayList<>();
    private Quorum quorum;
    /** Sorted ids of those that were members, and are none by the configuration in force. */
    private int[] removed = NOBODY;

    private @Nullable Relocation relocation;

    public Configurations(Membership initial, Recovered recovered) {
        file = initial;
        history.add(new At(0, initial, initial, Set.of(), Map.of()));
        for (Recovered.ConfigurationEntry entry : recovered.configurations()) {
            add(entry.index(), entry.payload());
        }
        quorum = new Quorum(membership());
        removed = removedIds();
    }

    public Membership membership() {
        return history.getLast().membership();
    }

    /** The configuration in force as its entry has it, whatever addresses the file gives. */
    Membership logged() {
        return history.getLast().logged();
    }

    /** A voter or learner as this node's file names it; null if it does not. */
    public @Nullable Member fileMember(int id) {
        return file.find(id);
    }

    /** The voters that this node's file names, whatever the log says. */
    public List<Member> fileVoters() {
        return file.voters();
    }

    public Quorum quorum() {
        return quorum;
    }

    /** Whether the log itself says who the members are. */
    public boolean isFromLog() {
        return history.size() > 1;
    }

    /** Index of the entry that put the configuration in force; 0 for the file's. */
    public long index() {
        return history.getLast().index();
    }

    /** The configuration that the one in force replaced. */
    public Membership before() {
        return history.get(history.size() - 2).membership();
    }

    /** Index of that one's entry. */
    public long indexBefore() {
        return history.get(history.size() - 2).index();
    }

    public void append(long index, Membership membership) {
        append(index, membership, Set.of());
    }

    /** {@code removed}: ids of earlier members that the entry names. */
    public void append(long index, Membership membership, Set<Integer> removed) {
        append(index, new UnsafeBuffer(MembershipCodec.encode(membership, removed)), 0);
    }

    /** {@code payload}: of the entry. */
    public void append(long index, DirectBuffer payload, int offset) {
        if (index <= index()) {
            throw new IllegalStateException("a configuration at " + index + " follows that at " + index());
        }
        add(index, payload, offset);
        quorum = new Quorum(membership());
        removed = removedIds();
    }

    private void add(long index, byte[] payload) {
        add(index, new UnsafeBuffer(payload), 0);
    }

    /** An earlier release may have led, and named no removed members. So those that were known before stay known. */
    private void add(long index, DirectBuffer payload, int offset) {
        Membership logged = MembershipCodec.decode(payload, offset);
        Map<Integer, Integer> generations = new TreeMap<>(generations());
        generations.putAll(MembershipCodec.generations(payload, offset));
        generations.keySet().removeIf(id -> logged.find(id) == null);
        Set<Integer> taken = new TreeSet<>(taken());
        taken.addAll(MembershipCodec.removed(payload, offset));
        logged.all().forEach(member -> taken.add(member.id()));
        history.add(new At(index, logged, withDetails(index, logged), taken, generations));
    }

    private Membership withDetails(long index, Membership logged) {
        if (index == FIRST_INDEX) {
            return logged.withDetailsOf(file);
        }
        return relocation == null ? logged : relocation.apply(logged);
    }

    /** Takes the addresses of the file if the cluster has moved ({@link Relocation}). Once, when the node starts. */
    public void detectRelocation(int nodeId) {
        relocation = haveChanged() ? Relocation.detect(history.getLast().logged(), file, nodeId) : null;
        history.replaceAll(at -> isChange(at.index())
                ? new At(at.index(), at.logged(), withDetails(at.index(), at.logged()), at.taken(), at.generations())
                : at);
    }

    /** Whether the configuration in force has new addresses from the file, which the log does not have yet. */
    public boolean isRelocated() {
        return relocation != null
                && haveChanged()
                && !membership().equals(history.getLast().logged());
    }

    /** Of the members that were readmitted, by id. Their earlier generations are no members. */
    public Map<Integer, Integer> generations() {
        return history.getLast().generations();
    }

    /** How often a member was readmitted. */
    public int generationOf(int id) {
        return generations().getOrDefault(id, 0);
    }

    /** Ids of all who ever were members, as the log or the snapshot before it says. Every leader has the latest configuration that was committed. */
    public Set<Integer> taken() {
        return history.getLast().taken();
    }

    private int[] removedIds() {
        return taken().stream()
                .filter(id -> membership().find(id) == null)
                .mapToInt(Integer::intValue)
                .sorted()
                .toArray();
    }

    /** Whether that node was a member, and the configuration in force lacks it. Allocates nothing. */
    public boolean isRemoved(int id) {
        return Arrays.binarySearch(removed, id) >= 0;
    }

    /** As {@link #isRemoved}, by the configuration that was in force at an index. */
    public boolean isRemovedAt(int id, long index) {
        At inForce = inForceAt(index);
        return inForce.taken().contains(id) && inForce.membership().find(id) == null;
    }

    /** Whether members were ever changed through the cluster: then the files need not name everybody. */
    public boolean haveChanged() {
        return isChange(index());
    }

    /** Whether the configuration of that index came from a change through the cluster, not from somebody's file. */
    public static boolean isChange(long index) {
        return index > FIRST_INDEX;
    }

    /** Whom the configuration in force removed, and the learners that left with the joint one before it. */
    public List<Member> leavers() {
        if (history.size() <= 2) {
            return List.of();
        }
        List<Member> learners = before().isJoint() && history.size() > 3
                ? history.get(history.size() - 3).membership().learners()
                : List.of();
        return Stream.concat(
                        before().all().stream(),
                        learners.stream().filter(learner -> before().find(learner.id()) == null))
                .filter(member -> membership().find(member.id()) == null)
                .toList();
    }

    /** Whether the configuration in force removed or demoted that node, which voted. */
    public boolean leaves(int id) {
        return history.size() > 2 && !quorum.isVoter(id) && new Quorum(before()).isVoter(id);
    }

    /** A member that was removed, as it was last; null for members and strangers, and for whom the log has forgotten. */
    @Nullable
    public Member formerMember(int id) {
        if (membership().find(id) != null) {
            return null;
        }
        for (int at = history.size() - 1; at > 0; at--) {
            Member member = history.get(at).membership().find(id);
            if (member != null) {
                return member;
            }
        }
        return null;
    }

    /** Index of the latest configuration that has that node; -1 for none. A file's learner only waits to join. */
    public long lastIndexWithMember(int id) {
        return lastIndexWithMember(id, Long.MAX_VALUE);
    }

    /** As {@link #lastIndexWithMember(int)}, of those up to an index. */
    public long lastIndexWithMember(int id, long toIndex) {
        for (int at = history.size() - 1; at >= 0; at--) {
            Membership membership = history.get(at).membership();
            List<Member> members = at == 0 ? membership.voters() : membership.all();
            if (history.get(at).index() <= toIndex && members.stream().anyMatch(member -> member.id() == id)) {
                return history.get(at).index();
            }
        }
        return -1;
    }

    private At inForceAt(long index) {
        int at = history.size() - 1;
        while (history.get(at).index() > index) {
            at--;
        }
        return history.get(at);
    }

    /** The log begins behind a snapshot: its configuration is the oldest. */
    public void beginAfter(SnapshotHead head) {
        history.subList(1, history.size()).clear();
        if (head.configurationIndex() > 0) {
            add(head.configurationIndex(), head.configuration());
        }
        quorum = new Quorum(membership());
        removed = removedIds();
    }

    /** What a snapshot of an index says of the configuration in force there. */
    public SnapshotHead headAt(long index, long term, long clusterTimeMs, long id) {
        At inForce = inForceAt(index);
        byte[] payload = MembershipCodec.encode(inForce.logged(), inForce.taken(), inForce.generations());
        return new SnapshotHead(index, term, clusterTimeMs, inForce.index(), payload, id);
    }

    /** Returns whether another configuration is in force now. */
    public boolean truncateFrom(long index) {
        boolean changed = false;
        while (history.size() > 1 && index() >= index) {
            history.removeLast();
            changed = true;
        }
        if (changed) {
            quorum = new Quorum(membership());
            removed = removedIds();
        }
        return changed;
    }
}
