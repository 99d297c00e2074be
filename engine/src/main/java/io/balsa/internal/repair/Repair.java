package io.balsa.internal.repair;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import io.balsa.internal.core.LogRepair;
import io.balsa.internal.core.Raft;
import io.balsa.internal.repair.RepairMessages.Reply;
import io.balsa.internal.repair.Shortage.Obstacle;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Checksum;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.LogEnd;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One repair, from the damage to its end. It rebuilds a log up to its floor, and fills the holes of a running journal. Both ask all
 * members what they have, and fetch one run of entries at a time from any that has it. That member sends the next runs {@linkplain ReadAhead ahead}.
 */
final class Repair {
    private static final System.Logger LOG = new CarrierSafeLogger(Repair.class.getName());

    /** Terms that one round asks about. */
    private static final int MOST_TERMS = 64;
    /** Election timeouts without progress after which the node says why, or covers a hole with a snapshot. */
    private static final int STALLED = 2;
    /** Election timeouts for which the state machine waits for a hole before the node stops, and a rebuild for a snapshot before it says so. */
    private static final int GIVES_UP = 20;

    private final RepairSetup setup;
    private final Raft raft;
    private final LogRepair log;
    private final JournalRepair journal;
    private final RepairMessages messages;
    private final Inventories known;
    private final ConfigurationSearch search;
    private final Set<Long> askedTerms = new TreeSet<>();
    private final EntryFrame entry = new EntryFrame();
    private final Checksum checksum = new Checksum();
    private @Nullable Fetch fetch;
    /** Null unless a member is sending entries. */
    private @Nullable ReadAhead ahead;

    private @Nullable Shortage shortage;
    private boolean isDue = true;
    /** Whether a fetch has failed since the last progress, so that starting another one promises nothing. */
    private boolean hasFetchFailed;

    private long nowNs;
    private long roundAtNs;
    private long progressAtNs;
    private long snapshotWantedFor;
    private long places;
    private int leaderId;

    /** A request for entries that is under way. {@code member}: 0 for this node's own journal. */
    private record Fetch(int member, Range wanted, long termBefore, boolean isPatch, long sentAtNs) {}

    Repair(RepairSetup setup, JournalRepair journal, RepairMessages messages, long nowNs) {
        this.setup = setup;
        this.raft = setup.raft();
        this.log = raft.repair();
        this.journal = journal;
        this.messages = messages;
        this.known = new Inventories(journal);
        this.search = new ConfigurationSearch(journal, log, setup.maxBytes(), () -> isDue = true);
        this.nowNs = nowNs;
        roundAtNs = nowNs;
        progressAtNs = nowNs;
    }

    /** Why the repair is stalled; null while it is not. */
    @Nullable
    Shortage shortage() {
        return shortage;
    }

    void poll(long now) {
        nowNs = now;
        if (leaderId != raft.leaderId() && log.floor() != null) {
            leaderId = raft.leaderId();
            onProgress();
        }
        if (places != journal.found()) {
            // The members get the full time to supply a new hole, however long the repair has already taken.
            places = journal.found();
            onProgress();
        }
        if (nowNs - roundAtNs >= setup.config().heartbeatIntervalNs()) {
            startRound();
        }
        if (ahead != null) {
            ahead.renew(nowNs);
        }
        if (!isDue || fetch != null) {
            return;
        }
        // What the journal has not taken yet would leave no room for more.
        if (raft.writtenIndex() == raft.lastIndex() || !log.mayRestore()) {
            isDue = false;
            step();
            useReplyAhead();
        } else if (raft.diskSpace().isFull() && hasPassed(STALLED, progressAtNs)) {
            report(List.of(), List.of(), Set.of());
        }
    }

    private void useReplyAhead() {
        Fetch open = fetch;
        ReadAhead source = ahead;
        if (open == null) {
            close();
        } else if (source != null && source.member() == open.member() && source.take() instanceof Reply reply) {
            onReply(open.member(), reply);
        }
    }

    /** Gives up the replies that came ahead, and their memory. */
    void close() {
        if (ahead != null) {
            ahead.close();
            ahead = null;
        }
    }

    private void startRound() {
        roundAtNs = nowNs;
        askedTerms.clear();
        isDue = true;
        Fetch open = fetch;
        if (open != null && open.member() != 0 && hasPassed(1, open.sentAtNs())) {
            known.forget(open.member());
            fetch = null;
            close();
        }
    }

    private boolean hasPassed(int electionTimeouts, long sinceNs) {
        return nowNs - sinceNs >= electionTimeouts * setup.config().electionTimeoutNs();
    }

    private void onProgress() {
        progressAtNs = nowNs;
        shortage = null;
        hasFetchFailed = false;
        isDue = true;
    }

    private void step() {
        LogEnd floor = log.floor();
        boolean isRebuilding = floor != null && raft.leaderId() == 0;
        // Holes come first: a round asks about each term once, and they have the lowest indexes.
        if (!journal.holes().isEmpty() && !fillHoles() && !isRebuilding) {
            reportHoles();
        }
        if (floor != null && !isRebuilding) {
            follow(floor);
        } else if (floor != null && fetch == null) {
            rebuild(floor);
        }
    }

    /** The leader sends what is missing. */
    private void follow(LogEnd floor) {
        int leader = raft.leaderId();
        if (floor.term() == raft.term() && askedTerms.add(floor.term())) {
            messages.ask(leader, new Range(raft.lastIndex() + 1, 0, floor.term()), 0);
        }
    }

    private void rebuild(LogEnd floor) {
        RebuildPlan plan = new RebuildPlan(floor, log::lastIndexOf, known);
        Range next = log.mayRestore() ? plan.next(raft.lastIndex()) : null;
        boolean isFetching = next != null && start(next, plan.termBefore(), false);
        Map<Long, Long> questions = firstIndexes(isFetching ? List.of() : plan.runs());
        plan.openTerms().forEach(term -> questions.putIfAbsent(term, 1L));
        ask(questions);
        boolean isStalled = !isFetching && hasPassed(STALLED, progressAtNs) && !search.advance(plan.runs());
        if ((isStalled && !awaitsSnapshot(plan.firstLacking())) || !isFetching && isAlone()) {
            List<Range> wanted = new ArrayList<>(journal.holes());
            questions.putAll(firstIndexes(wanted));
            wanted.addAll(plan.runs());
            Shortage found = report(wanted, plan.unlinked(), questions.keySet());
            if (isAlone()) {
                throw new JournalException(describe(found));
            }
        }
    }

    /**
     * Fetches a snapshot in place of an entry that no log supplies. No leader may come to send one, because this node votes only for logs that reach
     * its floor. Returns false if no member that answers has one, or its transfer does not begin.
     */
    private boolean awaitsSnapshot(long index) {
        RepairSetup.Compaction compaction = setup.compaction();
        if (compaction == null || known.snapshotHolders(index).allMatch(raft.members()::isSilent)) {
            return false;
        }
        boolean isLacking = setup.appliedIndex().getAsLong() < index;
        boolean isFetching = isLacking && compaction.fetchSnapshot().test(index);
        return isFetching || !hasPassed(GIVES_UP, progressAtNs);
    }

    /** Returns false if the holes are stalled. */
    private boolean fillHoles() {
        List<Range> holes = journal.holes();
        if (holes.stream().anyMatch(this::startPatch) && !hasFetchFailed) {
            return true;
        }
        ask(firstIndexes(holes));
        return !hasPassed(STALLED, progressAtNs) || coverWithSnapshot();
    }

    /** The others may have purged the start of a hole, and still have the part that the state machine needs. */
    private boolean startPatch(Range hole) {
        return known.available(hole).stream().anyMatch(part -> start(part, 0, true));
    }

    private void reportHoles() {
        List<Range> holes = journal.holes();
        Shortage found = report(holes, List.of(), firstIndexes(holes).keySet());
        // A restart needs more room than a patch does, so a node that lacks only room keeps waiting.
        boolean lacksOnlyRoom = found.missing().isEmpty() && raft.diskSpace().isFull();
        if (hasPassed(GIVES_UP, progressAtNs) && !lacksOnlyRoom && blocksStateMachine(holes)) {
            throw new JournalException(describe(found)
                    + ". The state machine cannot continue; after a restart a leader can bring it up to date");
        }
    }

    /** A leader cannot commit past an entry that it cannot send. */
    private boolean blocksStateMachine(List<Range> holes) {
        return journal.isWaiting(setup.applierToken())
                || raft.role() == RoleName.LEADER && holes.getLast().last() > raft.commitIndex();
    }

    /** Returns whether a snapshot has made the holes needless, or is about to. */
    private boolean coverWithSnapshot() {
        RepairSetup.Compaction compaction = setup.compaction();
        long upTo = journal.damagedUpTo();
        // The intact entries before a hole go with it, so a cursor keeps them until the hole blocks a reader or a
        // follower.
        if (compaction == null || compaction.heldFrom().getAsLong() <= upTo && !journal.isAnyWaiting()) {
            return false;
        }
        if (setup.appliedIndex().getAsLong() < upTo && journal.isWaiting(setup.applierToken())) {
            // The state machine waits at a hole, so only another member can make that snapshot.
            return raft.commitIndex() >= upTo && compaction.fetchSnapshot().test(upTo);
        }
        if (compaction.usableIndex().getAsLong() >= upTo && raft.commitIndex() >= upTo) {
            compaction.purgeBefore().accept(upTo + 1);
            return raft.firstIndex() > upTo;
        }
        if (setup.appliedIndex().getAsLong() < upTo || snapshotWantedFor == upTo) {
            return false;
        }
        snapshotWantedFor = upTo;
        compaction.takeSnapshot().run();
        onProgress();
        return true;
    }

    /** The lowest index that is wanted of each term. */
    private static Map<Long, Long> firstIndexes(List<Range> wanted) {
        Map<Long, Long> indexes = new TreeMap<>();
        for (Range range : wanted) {
            if (indexes.size() < MOST_TERMS) {
                indexes.putIfAbsent(range.term(), range.first());
            }
        }
        return indexes;
    }

    /** Asks all members, once in a round for each term. */
    private void ask(Map<Long, Long> questions) {
        questions.forEach((term, index) -> {
            if (askedTerms.add(term)) {
                others(log.heard()).forEach(member -> messages.ask(member, new Range(index, 0, term), 0));
            }
        });
    }

    private List<Integer> others(Membership members) {
        int self = raft.envelope().nodeId();
        return members.all().stream().map(Member::id).filter(id -> id != self).toList();
    }

    /** A short log may not name the other members yet, but this node has heard of them. */
    private boolean isAlone() {
        return others(log.heard()).isEmpty() && raft.envelope().lives().isEmpty();
    }

    /** Returns false if nobody is known to have the first of those entries. */
    private boolean start(Range wanted, long termBefore, boolean isPatch) {
        boolean isLocal = journal.has(wanted.first(), wanted.term());
        int member = isLocal ? 0 : known.holderOf(wanted.first(), wanted.term());
        if (!isLocal && member == 0) {
            return false;
        }
        Fetch begun = new Fetch(member, wanted, termBefore, isPatch, nowNs);
        fetch = begun;
        if (isLocal) {
            journal.read(wanted, setup.maxBytes(), frames -> onFetched(begun, frames));
        } else {
            messages.ask(member, wanted, aheadFrom(member).advanceTo(wanted.first(), wanted.term(), nowNs));
        }
        return true;
    }

    private ReadAhead aheadFrom(int member) {
        if (ahead == null || ahead.member() != member) {
            close();
            ahead = new ReadAhead(setup.windows(), member, setup.maxBytes(), nowNs);
        }
        return ahead;
    }

    void onReply(int member, Reply reply) {
        LogEnd leaderEnd = reply.leaderEnd();
        if (leaderEnd != null && log.onLeaderEnd(leaderEnd)) {
            journal.lowerFloor(leaderEnd);
        }
        // Its inventory begins at its own index, and would hide the entries before.
        if (ahead != null && ahead.offer(member, reply)) {
            return;
        }
        known.put(member, reply.term(), reply.inventory());
        isDue = true;
        Fetch open = fetch;
        boolean isAnswer = open != null
                && open.member() == member
                && open.wanted().first() == reply.index()
                && open.wanted().term() == reply.term()
                && (reply.frames().capacity() > 0 || !reply.inventory().has(reply.index()));
        if (open != null && isAnswer) {
            if (ahead != null) {
                ahead.onAnswered(reply.frames().capacity(), nowNs);
            }
            onFetched(open, reply.frames());
        }
    }

    /** If nothing came of it, the next round tries again. */
    private void onFetched(Fetch done, DirectBuffer frames) {
        fetch = null;
        int length = verifiedLength(done.wanted(), frames);
        if (length > 0 && (done.isPatch() ? patch(frames, length) : restore(frames, length, done.termBefore()))) {
            onProgress();
        } else {
            hasFetchFailed = true;
            isDue = frames.capacity() == 0 && done.member() != 0;
        }
    }

    /** Bytes of the leading frames that are intact, and are the entries that were asked for. */
    private int verifiedLength(Range wanted, DirectBuffer frames) {
        int at = 0;
        for (long next = wanted.first(); next <= wanted.last(); next = entry.lastIndex() + 1) {
            boolean isWanted = entry.wrap(frames, at).isValid(frames.capacity() - at, checksum)
                    && entry.index() == next
                    && entry.term() == wanted.term();
            if (!isWanted) {
                break;
            }
            at += entry.frameLength();
        }
        return at;
    }

    private boolean patch(DirectBuffer frames, int length) {
        Journal target = setup.journal();
        boolean isReady = target.isReady(length);
        if (isReady) {
            log.patch(journal, frames, 0, length);
        }
        return isReady;
    }

    private boolean restore(DirectBuffer frames, int length, long termBefore) {
        int at = 0;
        long before = termBefore;
        while (at < length && log.restore(entry.wrap(frames, at), before)) {
            before = entry.term();
            at += entry.frameLength();
        }
        return at > 0;
    }

    /** Logs why the repair is stalled, unless that is already said. */
    private Shortage report(List<Range> wanted, List<Range> unlinked, Set<Long> terms) {
        List<Range> missing = new ArrayList<>();
        long snapshotIndex = setup.snapshotIndex().getAsLong();
        wanted.stream()
                .filter(range -> terms.contains(range.term()))
                .forEach(range -> missing.addAll(known.missing(range, snapshotIndex)));
        unlinked.forEach(range -> missing.addAll(known.missing(range, snapshotIndex)));
        // Members that a later configuration has removed are asked, but not waited for.
        List<Integer> silent = others(log.latest()).stream()
                .filter(member -> !terms.stream().allMatch(term -> known.hasAnswered(member, term)))
                .toList();
        Shortage found = new Shortage(missing, silent, obstacle());
        if (!found.equals(shortage)) {
            shortage = found;
            String message = describe(found);
            LOG.log(Level.ERROR, message);
        }
        return found;
    }

    private Obstacle obstacle() {
        LogEnd floor = log.floor();
        if (raft.diskSpace().isFull()) {
            return Obstacle.DISK_FULL;
        }
        if (floor == null) {
            return Obstacle.ONLY_IN_SNAPSHOTS;
        }
        return floor.index() == LogEnd.UNKNOWN ? Obstacle.END_LOST : Obstacle.NO_LEADER;
    }

    private String describe(Shortage found) {
        int group = raft.envelope().groupId();
        String of = group == 0 ? "" : group == Integer.MAX_VALUE ? " of the catalogue" : " of group " + group;
        return "node " + raft.envelope().nodeId() + of + " cannot repair its journal: " + found.describe()
                + ". See docs/repair.md";
    }
}
