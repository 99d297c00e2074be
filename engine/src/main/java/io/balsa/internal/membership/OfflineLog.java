package io.balsa.internal.membership;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.EntryType;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.Recovered;
import io.balsa.spi.RestoredTerms;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The log of a node that does not run, and the changes that nobody votes on. They name the members anew, so they are safe only where
 * no member of before runs again from its old data. The caller opens the journal, and closes it afterwards.
 */
public final class OfflineLog {
    private static final long LOOK_NS = 100_000;
    /** By this the indexes jump in a restored catalogue, and in what 0.10.0 and earlier releases restored from a file. A million in each second of
     * eleven days. A thousand restores, one after the other, are still {@link io.balsa.spi.Plausible}. */
    public static final long MOST_ENTRIES_AFTER_BACKUP = 1_000_000_000_000L;

    private final Journal journal;
    private final EpochClock wall;
    private final boolean isShared;
    private final byte @Nullable [] command;
    private Intent intent = Intent.REPLACE;

    public OfflineLog(Journal journal) {
        this(journal, SystemEpochClock.INSTANCE);
    }

    /** @param wall tells which of two new beginnings from the same data is the later one */
    public OfflineLog(Journal journal, EpochClock wall) {
        this(journal, wall, false, null);
    }

    /**
     * For a group's view of a host's journal. That becomes durable in order, so nothing here waits, and the caller syncs.
     *
     * @param command appended together with the new members; null for none
     */
    public static OfflineLog ofGroup(Journal view, EpochClock wall, byte @Nullable [] command) {
        return new OfflineLog(view, wall, true, command);
    }

    private OfflineLog(Journal journal, EpochClock wall, boolean isShared, byte @Nullable [] command) {
        this.isShared = isShared;
        this.command = command;
        this.journal = journal;
        this.wall = wall;
    }

    /** Sets what the next recovery means for the members that it gives up. The default is {@link Intent#REPLACE}. */
    public OfflineLog intending(Intent meant) {
        intent = meant;
        return this;
    }

    /** The history that the journal has now. */
    public Timeline timeline() {
        Ancestry ancestry = Ancestry.of(journal.note(Ancestry.NOTE));
        return new Timeline(History.idIn(journal.note(History.NOTE)), ancestry.forks(), ancestry.firstTerm());
    }

    /**
     * Makes this node the only member of a new history, as by {@link #appendMembers}.
     *
     * @param file the members as the node's file names them
     * @return index of the configuration
     * @throws IllegalArgumentException when the file does not name the node
     */
    public long goOnAlone(int id, Membership file) throws IOException {
        SurvivingLog log = read(id, file);
        Survivors alone = new Survivors(List.of(log.survivor()));
        long term = RestoredTerms.termAfter(log.survivor().term(), wall.time());
        // With the term, because no token is needed to recover the same data twice.
        fork(alone, log, Survivor.checksumOf(alone.name() + " " + term), term);
        long index = append(Membership.of(List.of(Objects.requireNonNull(file.find(id)))), term, term);
        resume();
        return index;
    }

    /** Comes before the entry, so that the node never starts recovered without knowing whom it must not contact. */
    private void fork(Survivors survivors, SurvivingLog log, long name, long firstTerm) {
        if (intent.isDrill()) {
            History.assign(journal, survivors.drillId());
        }
        if (!recordsForks()) {
            return;
        }
        Survivor.Entry last = survivors.best().last();
        boolean replaces = intent == Intent.REPLACE;
        var fork = new Timeline.Fork(Math.max(1, name), last.index(), last.term(), firstTerm, replaces);
        // Not the same recovery, if this call repeats it.
        Ancestry before = Ancestry.of(journal.note(Ancestry.NOTE))
                .upTo(Math.min(log.survivor().term(), firstTerm - 1));
        Ancestry after = before.with(fork, survivors, log, wall.time());
        journal.keepNote(
                Ancestry.NOTE,
                (intent == Intent.FORCED_DRILL ? after.without(log.survivor().id()) : after).note());
        journal.awaitNotes();
    }

    /** Not if the journal keeps no notes, or is of a group on a host, whose catalogue stands for it. */
    private boolean recordsForks() {
        return journal.note(Ancestry.NOTE) != null && !(isShared && command == null);
    }

    /** A node that another recovery had stopped has a history of its own now. */
    private void resume() {
        StopNote.NONE.keepIn(journal);
        journal.awaitNotes();
    }

    private SurvivingLog read(int id, Membership file) throws IOException {
        return new SurvivingLog(
                id,
                file,
                journal.recovered(),
                newestWhole(),
                journal.note(OwnIncarnation.NOTE),
                journal.note(History.NOTE));
    }

    /**
     * Appends a configuration that is in force when the node starts again, whoever was a member before. Everything in the log is committed
     * then, also what no majority had; what only the others had is lost. Returns once it is durable.
     *
     * <p>A node that ended while it got a snapshot may have a log that does not reach it. It would begin its log anew behind that when it
     * starts, and forget these members. So the log does that first.
     *
     * @return index of the configuration
     * @throws IOException when a snapshot cannot be read, for another reason than that it is damaged
     */
    public long appendMembers(Membership members) throws IOException {
        long term = RestoredTerms.termAfter(journal.recovered().term(), wall.time());
        return append(members, term, term);
    }

    /** The entry gets {@code term}, and the node is in {@code ownTerm} afterwards. */
    private long append(Membership members, long term, long ownTerm) throws IOException {
        Recovered held = journal.recovered();
        SnapshotHead ahead = snapshotThatReplaces(held);
        long index = held.lastIndex() + 1;
        long timeMs = held.clusterTimeMs();
        Configurations configurations = new Configurations(members, held);
        if (ahead != null) {
            journal.beginAfter(ahead);
            configurations.beginAfter(ahead);
            index = ahead.index() + 1;
            timeMs = Math.max(timeMs, ahead.clusterTimeMs());
        }
        byte[] payload = MembershipCodec.encode(members, configurations.taken());
        int commandLength = command == null ? 0 : EntryFrame.frameLength(command.length);
        UnsafeBuffer frames = new UnsafeBuffer(new byte[EntryFrame.frameLength(payload.length) + commandLength]);
        EntryFrame.Writer writer = new EntryFrame.Writer().origin(0, 0, timeMs);
        int length = writer.write(frames, 0, EntryType.CONFIGURATION, index, term, new UnsafeBuffer(payload));
        if (command != null) {
            writer.write(frames, length, EntryType.COMMAND, index + 1, term, new UnsafeBuffer(command));
        }
        journal.storeVote(ownTerm, 0);
        awaitDurable(journal.append(frames, 0, frames.capacity(), index, command == null ? index : index + 1));
        return index;
    }

    /**
     * Makes this node one of several survivors that go on as a cluster, with the best of their logs. Each of them needs this, with the same
     * survivors. Returns once it is durable. After an interruption the same call does the rest.
     *
     * <p>The order of the three steps matters. The node first stops listening to all who were not given the same survivors, so that its new
     * entry wins no vote of theirs. Those who were given them listen to it only after the last step, when the entry is there.
     *
     * @param file the members as the node's file names them
     * @throws IllegalArgumentException when the node cannot go on with these; then its log is as it was
     */
    public void goOnWith(Survivors survivors, int id, Membership file) throws IOException {
        SurvivingLog log = read(id, file);
        survivors.check(log);
        Map<Integer, Renaming.Name> others = new TreeMap<>();
        Stream.of(
                        survivors.ids(),
                        log.taken(),
                        log.members().all().stream().map(Member::id).toList())
                .flatMap(Collection::stream)
                .filter(other -> other != id)
                .forEach(other -> others.put(other, survivors.directoryOf(other, log)));
        Renaming.ofOthers(journal, others);
        fork(survivors, log, Long.parseLong(survivors.name(), 16), survivors.firstTerm());
        Membership members = survivors.membersFor(log);
        long term = survivors.termOf(id);
        if (!log.endsWith(term, members)) {
            long known = Math.max(term, journal.recovered().term());
            append(members, term, RestoredTerms.termAfter(known, wall.time()));
        }
        Renaming.ofOwn(journal, survivors.directoryOf(id, log));
        resume();
    }

    /** Those that are newer and damaged are put aside, as at a start: the node's word must not count on them again. */
    private @Nullable SnapshotHead newestWhole() throws IOException {
        SnapshotStore snapshots = journal.snapshots();
        if (snapshots == null) {
            return null;
        }
        for (SnapshotHead head : List.copyOf(snapshots.list())) {
            if (isWhole(snapshots, head)) {
                return head;
            }
            snapshots.reject(head);
        }
        return null;
    }

    /** The newest that is whole, unless the log has its last entry. */
    private @Nullable SnapshotHead snapshotThatReplaces(Recovered held) throws IOException {
        SnapshotStore snapshots = journal.snapshots();
        if (snapshots == null) {
            return null;
        }
        for (SnapshotHead head : snapshots.list()) {
            if (!SurvivingLog.replaces(head, held)) {
                return null;
            }
            if (isWhole(snapshots, head)) {
                return head;
            }
        }
        return null;
    }

    private static boolean isWhole(SnapshotStore snapshots, SnapshotHead head) throws IOException {
        try (InputStream state = snapshots.read(head)) {
            state.transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (DamagedSnapshotException damaged) {
            return false;
        }
    }

    /**
     * Makes a state the beginning of the catalogue of a host that never ran. Does not wait for the journal.
     *
     * @return the position that must become durable
     * @throws IllegalArgumentException when the journal holds something, or keeps no snapshots
     */
    public long writeBeginning(SnapshotHead backup, InputStream state, Membership members) throws IOException {
        beginHistory(backup.id(), backup.index(), backup.term(), members);
        SnapshotHead head = beyondLifeBefore(backup, members);
        writeSnapshot(head, new OnlyState(state));
        // The snapshot is the same on every member, whenever each is restored. Their terms need not be.
        journal.storeVote(RestoredTerms.termAfter(backup.term(), wall.time()), 0);
        return journal.beginAfter(head);
    }

    /**
     * The first step of every restore: gives the journal its first fork, and the history id that follows from what is restored, and from the voters.
     *
     * @throws IllegalArgumentException when the journal holds something, or keeps no snapshots
     */
    public void beginHistory(long backupId, long index, long term, Membership members) {
        Recovered held = journal.recovered();
        if (!requireSnapshots().list().isEmpty() || held.term() > 0 || held.lastIndex() > 0) {
            throw new IllegalArgumentException("the journal is in use already");
        }
        if (recordsForks()) {
            var fork = new Timeline.Fork(Timeline.Fork.RESTORE, index, term, RestoredTerms.termAfter(term, 0), true);
            journal.keepNote(Ancestry.NOTE, new Ancestry(List.of(fork), List.of(), 0).note());
        }
        History.assign(journal, historyOf(backupId, index, term, members));
    }

    public void writeSnapshot(SnapshotHead head, SnapshotStore.Content content) throws IOException {
        try (SnapshotStore.Writing writing = requireSnapshots().write(head)) {
            content.state().transferTo(writing.state());
            writing.state().flush();
            byte[] sessions = content.sessions();
            if (sessions.length > 0) {
                writing.keepSessions(sessions);
            }
            byte[] timers = content.timers();
            if (timers.length > 0) {
                writing.keepTimers(timers);
            }
            writing.finish();
        }
    }

    private SnapshotStore requireSnapshots() {
        SnapshotStore snapshots = journal.snapshots();
        if (snapshots == null) {
            throw new IllegalArgumentException("this journal keeps no snapshots");
        }
        return snapshots;
    }

    /**
     * The cluster of the backup went on after it, and its clients may live on. The new one begins beyond every index and term that they know:
     * sessions are named by indices, so one of theirs is never that of another client here, and no node seems to lag behind. Clients of an
     * earlier restore tell the clusters apart by {@link RestoredTerms}.
     */
    private static SnapshotHead beyondLifeBefore(SnapshotHead backup, Membership members) {
        long index = backup.index() + MOST_ENTRIES_AFTER_BACKUP;
        long term = RestoredTerms.termAfter(backup.term(), 0);
        return new SnapshotHead(
                index, term, backup.clusterTimeMs(), index, MembershipCodec.encode(members), backup.id());
    }

    /** Rule 34. Addresses are left out: the files of one cluster may spell them differently. */
    private static long historyOf(long backupId, long index, long term, Membership members) {
        long source = LongStream.concat(
                        LongStream.of(backupId, index, term),
                        members.voters().stream().mapToLong(Member::id).sorted())
                .reduce(0, (sofar, next) -> new NameSource(sofar ^ next).getAsLong());
        return HistoryId.committed(source);
    }

    /** Drives the journal until a position is durable. */
    public void awaitDurable(long position) {
        if (isShared) {
            return;
        }
        Durable durable = new Durable();
        journal.flush();
        while (durable.position < position) {
            journal.poll(durable);
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    private record OnlyState(InputStream state) implements SnapshotStore.Content {
        @Override
        public void close() {
            // The caller's.
        }
    }

    /** How far the journal is durable. */
    private static final class Durable implements JournalEvents {
        private long position;

        @Override
        public void onDurable(long reached) {
            position = reached;
        }

        @Override
        public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
            throw new IllegalStateException("nobody asked for entries");
        }
    }
}
