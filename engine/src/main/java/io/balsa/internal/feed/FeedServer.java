package io.balsa.internal.feed;

import io.balsa.api.CommandFeed;
import io.balsa.codec.FeedMode;
import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.FeedPageEncoder;
import io.balsa.codec.FeedRequestDecoder;
import io.balsa.codec.FeedStatus;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.core.Raft;
import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.request.FeedPositions;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.Requester;
import io.balsa.internal.statemachine.Cursors;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.FeedModes;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.EventStore.Place;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of feed readers from memory, from the journal, or through another member. A reader has at most one request here and gets
 * one page for it. For a client or member that is behind, the server makes the following requests itself, as far as its {@link PageWindow} admits. So
 * it holds one page for a reader, and one that stalls costs nothing. A turn copies and sends a bounded amount for all readers together, and one read from the
 * journal is in flight at a time. Loop thread.
 */
final class FeedServer {
    /** Bytes that every turn may copy from the tail or send. Also the length of a page from the tail, and of one for a member. */
    private static final int TURN_BYTES = 256 * 1024;

    private static final int MAX_TURN_BYTES = 4 << 20;

    private static final FailureLog LOG = new FailureLog("io.balsa.node");
    private static final int READ_BYTES = 512 * 1024;
    private static final int SHORTEST_PART = 1024;
    private static final int PART_OVERHEAD =
            Envelope.LENGTH + FeedPageEncoder.BLOCK_LENGTH + FeedPageEncoder.bytesHeaderLength();

    /** Every client may have so many readers, however many the others have. */
    private static final int RESERVED_READERS = 4;

    /** Election timeouts within which a member has to apply what it knows to be committed. Otherwise it passes its readers on. */
    private static final int TOLERATED_LAG = 2;

    /** A client repeats its request far more often than this while it waits. */
    private static final long READER_TIMEOUT_NS = 5_000_000_000L;
    /** For a reader that takes a snapshot, and may be slow to load each part. */
    private static final long TRANSFER_TIMEOUT_NS = 30_000_000_000L;

    private enum State {
        /** Its request is to be answered, at once or when there are commands. */
        WAITING,
        /** The journal or a background task reads for it. */
        READING,
        RELAYING,
        SENDING,
        ANSWERED
    }

    private static final class Reader {
        /** As in {@link Requester}. */
        final int kind;

        final long source;
        final long id;
        final ReadBarrier barrier = new ReadBarrier();
        final EventView events = new EventView();
        /** Of a local reader: its own, which must not be touched once it is answered. */
        FeedFetch fetch;

        State state = State.ANSWERED;
        /** Counts its requests, so that what was read for an earlier one is dropped. */
        long requests;

        /** The request for which its rights were last checked. */
        long allowedRequest;

        long heardNs;
        int sent;
        /** Whether it is relayed because this node does not advance, and not because the commands are gone here. */
        boolean isAhead;
        /** Of a request for the end: the last committed index when it was first served; 0 before. */
        long endIndex;
        /** The entry whose cluster time was last looked up or served, so that only a reader's first request needs an extra read. */
        long timedIndex;
        /** Of that entry; 0 if it could not be read. */
        long timeMs;

        @Nullable
        Relay relay;

        FeedSnapshots.@Nullable Transfer transfer;

        /** Null unless it is a remote reader that reads ahead. */
        @Nullable
        PageWindow window;

        Reader(int kind, long source, long id, FeedFetch fetch) {
            this.kind = kind;
            this.source = source;
            this.id = id;
            this.fetch = fetch;
        }

        boolean isInTransfer() {
            return transfer != null || (window != null && window.isInUse()) || (relay != null && relay.isInUse());
        }
    }

    private final List<Reader> readers = new ArrayList<>();
    private final FeedRequestDecoder request = new FeedRequestDecoder();
    private final FeedPageDecoder receivedPart = new FeedPageDecoder();
    private final FeedPageEncoder part = new FeedPageEncoder();
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(0);
    private final PageWriter pages;
    private final Feed feed;
    private final LoopContext context;
    private final Raft raft;
    private final ReaderRights rights;

    /** For which the journal reads; null while it does not. */
    private @Nullable Reader cold;

    private long coldRequest;
    /** The entry whose time the journal reads; 0 if it reads a page. */
    private long coldTimedIndex;
    /** Whether a file of events is being read. */
    private boolean isLoading;
    /** Readers take turns from here on. */
    private int nextReader;

    private long appliedIndex;
    private int budget;

    /** The commit index at {@link #awaitedSinceNs}. Renewed once it is applied. */
    private long awaitedIndex;

    private long awaitedSinceNs;

    /** Of the pages of remote readers, as counted in the {@code ClientMemory}. */
    private long pageBytes;

    private long memberPageBytes;

    FeedServer(Feed feed) {
        this.feed = feed;
        this.context = feed.context;
        this.raft = context.raft();
        this.pages = new PageWriter(raft, feed.service);
        this.rights = new ReaderRights(context, feed.machine);
    }

    void onLocalRequest(FeedFetch fetch) {
        Reader reader = find(Requester.LOCAL, 0, fetch.reader);
        if (reader == null) {
            reader = new Reader(Requester.LOCAL, 0, fetch.reader, fetch);
            readers.add(reader);
        }
        reader.fetch = fetch;
        begin(reader);
    }

    void onClientRequest(long link, ReceivedFrame received, DirectBuffer bytes) {
        request.wrap(bytes, received.bodyOffset(), received.blockLength(), received.version());
        if (rights.mayAsk(link, FeedModes.of(request.modeRaw()), request.fromIndex(), request.snapshotIndex())) {
            onRemoteRequest(Requester.CLIENT, link);
        } else {
            refuse(Requester.CLIENT, link, FeedStatus.DENIED);
        }
    }

    /** A transfer is kept until it times out, because its reader may continue over a new link. */
    void onClientGone(long link) {
        for (int i = readers.size() - 1; i >= 0; i--) {
            Reader reader = readers.get(i);
            if (reader.kind == Requester.CLIENT && reader.source == link && reader.transfer == null) {
                readers.remove(i).state = State.ANSWERED;
            }
        }
    }

    void onMemberFrame(ReceivedFrame received, DirectBuffer bytes) {
        if (received.template() == FeedRequestDecoder.TEMPLATE_ID) {
            request.wrap(bytes, received.bodyOffset(), received.blockLength(), received.version());
            onRemoteRequest(Requester.MEMBER, received.sender());
            return;
        }
        receivedPart.wrap(bytes, received.bodyOffset(), received.blockLength(), received.version());
        for (int i = 0; i < readers.size(); i++) {
            Reader reader = readers.get(i);
            FeedFetch waiting = reader.state == State.RELAYING ? reader.fetch : null;
            if (reader.relay != null && reader.relay.onPart(received.sender(), receivedPart, waiting)) {
                answer(reader, reader.fetch.status);
            }
        }
    }

    private void onRemoteRequest(int kind, long source) {
        long id = request.reader() & ~FeedFetch.READS_AHEAD;
        boolean readsAhead = id != request.reader();
        Reader reader = find(kind, source, id);
        if (reader == null) {
            if (!hasRoom(kind, source) && !(forgetAnswered(kind, source) && hasRoom(kind, source))) {
                refuse(kind, source, FeedStatus.BUSY);
                return;
            }
            reader = new Reader(kind, source, id, new FeedFetch(() -> {}));
            readers.add(reader);
        }
        if (readsAhead && reader.window == null) {
            reader.window = new PageWindow(context.limits().feedWindowBytes());
        }
        takeRequest(reader, reader.fetch, reader.window);
        if (!readsAhead && reader.window != null) {
            reader.window.close();
        }
    }

    private void takeRequest(Reader reader, FeedFetch fetch, @Nullable PageWindow window) {
        long position = FeedFetch.position(request.fromIndex(), request.fromEvents());
        boolean isForeseen = window != null
                && fetch.isOfSameContent(request)
                && fetch.owner == request.owner()
                && window.acknowledge(position);
        if (isForeseen || (reader.state != State.ANSWERED && fetch.isSameRequest(request))) {
            reader.heardNs = context.clock().nowNs();
            if (reader.kind == Requester.CLIENT && isOwed(reader) && fetch.isSameRequest(request)) {
                refuse(reader.kind, reader.source, FeedStatus.BEHIND);
            }
            return;
        }
        if (window != null) {
            window.onRequest(fetch.hasSuccessor() && FeedFetch.position(fetch.next, fetch.nextEvents) == position);
        }
        fetch.readRequest(request);
        begin(reader);
    }

    private void readAhead(Reader reader) {
        FeedFetch fetch = reader.fetch;
        PageWindow window = reader.window;
        // An answer is gone if its memory was needed.
        if (reader.state == State.ANSWERED
                && window != null
                && window.admitsNextPage(fetch.next <= appliedIndex)
                && fetch.hasSuccessor()) {
            fetch.follow(fetch);
            window.add(FeedFetch.position(fetch.from, fetch.fromEvents));
            begin(reader);
        }
    }

    /**
     * Whether that client or member gets a place for the reader of the {@link #request}. It leaves as many places free as it has itself, so one alone
     * gets {@code maxClients}, and the next half as many. A reader that has read before, and may have been forgotten, has further places.
     */
    private boolean hasRoom(int kind, long source) {
        long free = (request.previousTerm() == 0 ? 2L : 3L) * context.limits().maxClients();
        int own = 0;
        for (int i = 0; i < readers.size(); i++) {
            Reader reader = readers.get(i);
            free -= reader.kind == Requester.LOCAL ? 0 : 1;
            own += reader.kind == kind && reader.source == source ? 1 : 0;
        }
        return own < Math.max(RESERVED_READERS, free);
    }

    /** A feed that closes does not say so. @return whether that client or member had readers that wait for nothing */
    private boolean forgetAnswered(int kind, long source) {
        return readers.removeIf(reader -> reader.kind == kind && reader.source == source && isForgettable(reader));
    }

    private static boolean isForgettable(Reader reader) {
        return reader.state == State.ANSWERED && reader.transfer == null;
    }

    /** A refusal that finds no room is made up for when the request is repeated. */
    private void refuse(int kind, long source, FeedStatus status) {
        FeedFetch refusal = new FeedFetch(() -> {});
        refusal.readRequest(request);
        refusal.status = status;
        sendPart(new Reader(kind, source, refusal.reader, refusal), 0);
    }

    private @Nullable Reader find(int kind, long source, long id) {
        for (int i = 0; i < readers.size(); i++) {
            Reader reader = readers.get(i);
            if (reader.id == id && reader.kind == kind && reader.source == source) {
                return reader;
            }
        }
        return null;
    }

    private void begin(Reader reader) {
        reader.state = State.WAITING;
        reader.requests++;
        reader.isAhead = false;
        reader.endIndex = 0;
        reader.barrier.reset();
        reader.heardNs = context.clock().nowNs();
    }

    /** @param newBytes of the entries and events that this turn has applied. It may also copy and send these once, so that a reader keeps up */
    int poll(long applied, long newBytes) {
        appliedIndex = applied;
        if (applied >= awaitedIndex) {
            awaitedIndex = raft.knownCommitIndex();
            awaitedSinceNs = context.clock().nowNs();
        }
        budget = (int) Math.min(TURN_BYTES + 2 * newBytes, MAX_TURN_BYTES);
        removeGone();
        countPages();
        int work = 0;
        for (int idle = 0; idle < readers.size() && budget > 0; ) {
            nextReader = nextReader + 1 < readers.size() ? nextReader + 1 : 0;
            int before = budget;
            work += serveWithinLimit(readers.get(nextReader)) ? 1 : 0;
            idle = budget < before ? 0 : idle + 1;
        }
        return work;
    }

    /** A request waits for memory while others have pages. Members never wait for clients, or two that relay would block each other. */
    private boolean serveWithinLimit(Reader reader) {
        readAhead(reader);
        boolean needsPage = reader.kind != Requester.LOCAL && reader.state == State.WAITING;
        boolean isMember = reader.kind == Requester.MEMBER;
        // A loaded file counts as a page, and is freed only by serving its reader.
        if (needsPage
                && reader.events.heldBytes() == 0
                && (isMember ? memberPageBytes : pageBytes) > 0
                && !context.clientMemory().allows(READ_BYTES)) {
            return false;
        }
        long before = pageBytesOf(reader);
        boolean hasAdvanced = serve(reader);
        addPageBytes(pageBytesOf(reader) - before);
        memberPageBytes += isMember ? pageBytesOf(reader) - before : 0;
        return hasAdvanced;
    }

    private void countPages() {
        memberPageBytes = 0;
        long bytes = 0;
        for (int i = 0; i < readers.size(); i++) {
            Reader reader = readers.get(i);
            boolean isUnused = reader.state == State.ANSWERED || reader.state == State.WAITING;
            if (reader.kind != Requester.LOCAL
                    && isUnused
                    && context.clientMemory().isScarce()) {
                reader.fetch.clear();
                reader.fetch.releaseBuffers();
            }
            if (reader.state == State.ANSWERED && context.clientMemory().isScarce()) {
                reader.events.release();
            }
            if (reader.relay != null && !context.clientMemory().allows(READ_BYTES)) {
                reader.relay.dropPages();
            }
            bytes += pageBytesOf(reader);
            memberPageBytes += reader.kind == Requester.MEMBER ? pageBytesOf(reader) : 0;
        }
        addPageBytes(bytes - pageBytes);
    }

    private static long pageBytesOf(Reader reader) {
        boolean awaitsPage = reader.state == State.READING || reader.state == State.RELAYING;
        long ahead = reader.events.heldBytes() + (reader.relay == null ? 0 : reader.relay.heldBytes());
        return reader.kind == Requester.LOCAL
                ? ahead
                : ahead + Math.max(reader.fetch.page().capacity(), awaitsPage ? READ_BYTES : 0);
    }

    private void addPageBytes(long bytes) {
        pageBytes += bytes;
        context.clientMemory().add(bytes);
    }

    private void removeGone() {
        long nowNs = context.clock().nowNs();
        for (int i = readers.size() - 1; i >= 0; i--) {
            Reader reader = readers.get(i);
            boolean isGone = reader.kind == Requester.LOCAL && reader.state != State.ANSWERED
                    ? reader.fetch.isCancelled()
                    : nowNs - reader.heardNs >= (reader.transfer == null ? READER_TIMEOUT_NS : TRANSFER_TIMEOUT_NS);
            if (isGone) {
                readers.remove(i);
                reader.state = State.ANSWERED;
                endTransfer(reader);
            }
        }
    }

    /** @return whether it got on */
    private boolean serve(Reader reader) {
        State before = reader.state;
        if (feed.withholdsState()) {
            // Rule 49: its snapshots may hold its wrong state.
            endTransfer(reader);
        }
        if (reader.state == State.RELAYING && reader.isAhead && !isOutOfReach(reader.fetch)) {
            reader.fetch.clear();
            begin(reader);
        }
        if (reader.state == State.WAITING && reader.kind == Requester.CLIENT && awaitsRights(reader)) {
            return false;
        }
        if (reader.state == State.WAITING && reader.fetch.wantedSnapshot == FeedFetch.COMMANDS) {
            endTransfer(reader);
            serveCommands(reader, reader.fetch);
        } else if (reader.state == State.WAITING) {
            serveSnapshot(reader, reader.fetch);
        }
        if (reader.state == State.RELAYING && reader.relay != null && !reader.relay.poll(reader.fetch)) {
            onRelayFailed(reader, reader.relay);
        }
        if (reader.kind == Requester.LOCAL && isOwed(reader)) {
            reader.fetch.onOwed(context.clock().nowNs());
        }
        boolean hasSent = reader.state == State.SENDING && send(reader);
        return hasSent || reader.state != before;
    }

    /** Whether it still waits for something that is committed. It is told so, and fails if that lasts. The search for a gap has its own limit. */
    private boolean isOwed(Reader reader) {
        return (reader.state == State.WAITING
                        || reader.state == State.READING
                        || (reader.state == State.RELAYING && reader.isAhead))
                && reader.fetch.wantedSnapshot == FeedFetch.COMMANDS
                && reader.fetch.from <= raft.knownCommitIndex();
    }

    /** Refuses a client that lacks them. One that waits for new entries is checked again when they have come. */
    private boolean awaitsRights(Reader reader) {
        if (reader.allowedRequest == reader.requests && reader.fetch.from > appliedIndex) {
            return false;
        }
        ReaderRights.Verdict verdict = rights.judge(reader.source, reader.fetch);
        reader.allowedRequest = verdict == ReaderRights.Verdict.ALLOWED ? reader.requests : 0;
        if (verdict == ReaderRights.Verdict.DENIED) {
            answer(reader, FeedStatus.DENIED);
        }
        return verdict == ReaderRights.Verdict.LATER;
    }

    private void serveCommands(Reader reader, FeedFetch fetch) {
        if (isOfOtherLog(fetch)) {
            answerOtherLog(reader, fetch);
        } else if (hasLostCursor(fetch)) {
            answer(reader, FeedStatus.CURSOR_LOST);
        } else if (fetch.from == CommandFeed.END) {
            serveEnd(reader, fetch);
        } else if (fetch.from < firstIndex(fetch)) {
            askOthers(reader);
        } else if (fetch.from <= appliedIndex) {
            readCommands(reader, fetch);
        } else if (reader.kind == Requester.MEMBER) {
            answer(reader, FeedStatus.BEHIND);
        } else {
            awaitCommands(reader);
        }
    }

    /** A restore replaces the configurations in the log that it keeps, so a copy of all entries does not continue in it. */
    private boolean isOfOtherLog(FeedFetch fetch) {
        return (fetch.mode == FeedMode.LOG && FeedPositions.isOfOtherOrigin(raft, fetch.knownHistory))
                || FeedPositions.isUnrelated(
                        raft, feed.service, fetch.knownHistory, fetch.previousIndex, fetch.previousTerm)
                || FeedPositions.isLost(raft, feed.service, appliedIndex, fetch.previousIndex, fetch.previousTerm);
    }

    private void answerOtherLog(Reader reader, FeedFetch fetch) {
        if (FeedPositions.lastShared(raft, feed.service, fetch.knownHistory, fetch.previousIndex, fetch.previousTerm)
                instanceof CommandFeed.Checkpoint shared) {
            fetch.next = shared.index();
            fetch.term = shared.term();
        }
        answer(reader, FeedStatus.OTHER_LOG);
    }

    private void serveEnd(Reader reader, FeedFetch fetch) {
        // Until an entry of the leader's term is committed, the end of the committed log is not known.
        if (reader.endIndex == 0 && raft.leaderId() != 0 && raft.termAt(raft.commitIndex()) == raft.term()) {
            // A backup calls itself complete at this end, so a leader first rules out that it was deposed.
            boolean mustWait = fetch.mode == FeedMode.LOG && context.isLeader() && !reader.barrier.isPassed(raft);
            reader.endIndex = mustWait ? 0 : raft.knownCommitIndex();
        }
        long last = reader.endIndex;
        if (last > appliedIndex && isBehind() && fetch.mode != FeedMode.LOG) {
            // Another member would name a later end.
            fetch.next = last + 1;
            answer(reader, FeedStatus.COMMANDS);
        } else if (last == 0 || last > Math.min(appliedIndex, raft.lastIndex())) {
            awaitCommands(reader);
        } else if (findTime(reader, last)) {
            fetch.next = last + 1;
            fetch.term = last < raft.firstIndex() - 1 ? 0 : raft.termAt(last);
            fetch.timeMs = reader.timeMs;
            answer(reader, FeedStatus.COMMANDS);
        }
    }

    private void awaitCommands(Reader reader) {
        // The right to a topic may have ended in what this node has not applied.
        boolean mayRelay = reader.kind == Requester.LOCAL
                || (reader.kind == Requester.CLIENT && context.authorizer().mayReadFeed(reader.source));
        if (mayRelay && isOutOfReach(reader.fetch)) {
            reader.isAhead = true;
            askOthers(reader);
        } else if (reader.relay != null) {
            reader.relay.dropPages();
        }
    }

    /** Whether this node has not applied what is asked for, and will not soon. */
    private boolean isOutOfReach(FeedFetch fetch) {
        return (needsRepair() || isBehind()) && (fetch.from == CommandFeed.END || fetch.from > appliedIndex);
    }

    private boolean needsRepair() {
        return feed.withholdsState()
                || feed.service.isDiscarded()
                || (raft.diskSpace().isFull() && !context.isLeader());
    }

    /** Whether this node does not keep up with the commit index, for whatever reason. */
    private boolean isBehind() {
        return appliedIndex < awaitedIndex
                && context.clock().nowNs() - awaitedSinceNs
                        >= TOLERATED_LAG * context.raftConfig().electionTimeoutNs();
    }

    private void onRelayFailed(Reader reader, Relay relay) {
        FeedFetch fetch = reader.fetch;
        if (fetch.wantedSnapshot != FeedFetch.COMMANDS) {
            fetch.clear();
            answer(reader, FeedStatus.NO_SNAPSHOT);
        } else if (!reader.isAhead) {
            answerGap(reader, Math.min(firstIndex(fetch), relay.firstIndex()));
        } else if (needsRepair() && relay.isGapCertain() && !isHeldForCursor(fetch.from)) {
            answerGap(reader, relay.firstIndex());
        } else {
            // Usually the commands do not exist yet. A node that is only behind may get to them itself.
            relay.keepAsking();
        }
    }

    /** Then this node may be able to serve that index after its repair. */
    private boolean isHeldForCursor(long index) {
        return feed.service.feed().cursors() != null && index <= raft.lastIndex();
    }

    /** The lowest index that this node can serve in the mode of that request. With events, it is not below the index that is asked for. */
    private long firstIndex(FeedFetch fetch) {
        long first = Math.max(raft.firstIndex(), feed.service.feed().firstIndex(fetch.mode));
        if (!FeedModes.hasEvents(fetch.mode)) {
            return first;
        }
        boolean needsNoLog = fetch.mode == FeedMode.STORED_EVENTS;
        long from = needsNoLog ? fetch.from : Math.max(first, fetch.from);
        Place holeEnd = feed.events.holeEnd(from, from == fetch.from ? fetch.nextEvents : 0);
        long known = holeEnd == null ? from : holeEnd.firstWholeIndex();
        // Rule 49: a wrong state may have had wrong events.
        return feed.withholdsState() || known == Long.MAX_VALUE ? Math.max(first, appliedIndex + 1) : known;
    }

    private boolean hasLostCursor(FeedFetch fetch) {
        Cursors cursors = feed.service.feed().cursors();
        return fetch.ownerSince != 0
                && fetch.ownerSince <= appliedIndex
                && (cursors == null || !cursors.isOwner(fetch.owner));
    }

    /** Puts the time of an applied entry into {@link Reader#timeMs}. @return false while the journal has to read it */
    private boolean findTime(Reader reader, long index) {
        if (reader.timedIndex != index) {
            long timeMs = index < raft.firstIndex() ? 0 : pages.timeInMemory(index);
            if (timeMs >= 0) {
                reader.timedIndex = index;
                reader.timeMs = timeMs;
            } else if (cold == null && index <= raft.writtenIndex()) {
                coldTimedIndex = index;
                readJournal(reader, index, index);
            }
        }
        return reader.timedIndex == index;
    }

    private void readCommands(Reader reader, FeedFetch fetch) {
        boolean hasTime = fetch.previousTimeMs != 0 || FeedPositions.isOfOtherOrigin(raft, fetch.knownHistory);
        if (hasTime && !findTime(reader, fetch.previousIndex)) {
            return;
        }
        if (hasTime && reader.timeMs != 0 && reader.timeMs != fetch.previousTimeMs) {
            answer(reader, FeedStatus.OTHER_LOG);
            return;
        }
        if (!findEvents(reader)) {
            return;
        }
        int bytes = fetch.mode == FeedMode.STORED_EVENTS
                ? pages.fromEvents(fetch, reader.events, appliedIndex)
                : pages.fromMemory(fetch, reader.events, appliedIndex, pageBytes(reader));
        long toIndex = Math.min(appliedIndex, raft.writtenIndex());
        if (bytes > 0) {
            budget -= bytes;
            onPageFilled(reader, fetch);
        } else if (cold == null && fetch.from <= toIndex) {
            coldTimedIndex = 0;
            readJournal(reader, fetch.from, toIndex);
        }
    }

    /** The page of a reader that needs whole indexes goes on with the next block, as far as the memory for clients allows. */
    private void onPageFilled(Reader reader, FeedFetch fetch) {
        if (fetch.nextEvents == 0 || fetch.mayEndInsideIndex) {
            answer(reader, FeedStatus.COMMANDS);
        } else if (fetch.length() < context.limits().clientBufferShare() / 4) {
            reader.state = State.WAITING;
        } else {
            LOG.warn(
                    "index " + fetch.from + " has too many events for a reader of Balsa 0.10.0; upgrade that reader",
                    reader.requests);
            fetch.clear();
            answer(reader, FeedStatus.DENIED);
        }
    }

    /** A reader in this process asks for one page in a turn, so that page takes its whole share. */
    private int pageBytes(Reader reader) {
        return reader.kind == Requester.LOCAL ? Math.max(TURN_BYTES, budget / readers.size()) : TURN_BYTES;
    }

    /** @return whether the events that its page begins with are in memory. If not, their file is read first */
    private boolean findEvents(Reader reader) {
        if (!FeedModes.hasEvents(reader.fetch.mode) || reader.events.seek(feed.events, reader.fetch)) {
            return true;
        }
        if (!isLoading && feed.events.rangeOf(reader.fetch.next, reader.fetch.nextEvents) instanceof EventRange range) {
            long requests = reader.requests;
            isLoading = true;
            reader.state = State.READING;
            feed.events.load(range, block -> onLoaded(reader, requests, range, block));
        }
        return false;
    }

    private void onLoaded(Reader reader, long requests, EventRange range, @Nullable EventBlock block) {
        isLoading = false;
        if (reader.state != State.READING || reader.requests != requests) {
            return;
        }
        nextReader = readers.indexOf(reader);
        if (block == null) {
            askOthers(reader);
        } else {
            reader.events.onLoaded(range, block);
            reader.state = State.WAITING;
        }
    }

    private void readJournal(Reader reader, long fromIndex, long toIndex) {
        cold = reader;
        coldRequest = reader.requests;
        reader.state = State.READING;
        feed.journal.read(
                Feed.READ_TOKEN, fromIndex, toIndex, reader.kind == Requester.MEMBER ? TURN_BYTES : READ_BYTES);
    }

    void onRead(DirectBuffer frames, int offset, int length) {
        Reader reader = cold;
        cold = null;
        if (reader == null || reader.state != State.READING || reader.requests != coldRequest) {
            return;
        }
        // The next read is for another reader, if one waits.
        nextReader = readers.indexOf(reader);
        if (coldTimedIndex != 0) {
            reader.timedIndex = coldTimedIndex;
            reader.timeMs = length == 0 ? 0 : pages.timeOf(frames, offset);
            reader.state = State.WAITING;
            return;
        }
        // The log may have been purged meanwhile, and with it the record of what was applied.
        boolean isThere = reader.fetch.from >= firstIndex(reader.fetch);
        if (isThere && FeedModes.hasEvents(reader.fetch.mode) && !reader.events.seek(feed.events, reader.fetch)) {
            // Its events have gone to the disk meanwhile.
            reader.state = State.WAITING;
        } else if (isThere && pages.fromJournal(reader.fetch, reader.events, frames, offset, length)) {
            onPageFilled(reader, reader.fetch);
        } else {
            askOthers(reader);
        }
    }

    private void askOthers(Reader reader) {
        if (reader.kind == Requester.MEMBER) {
            answerGap(reader, firstIndex(reader.fetch));
            return;
        }
        reader.relay = reader.relay == null ? feed.newRelay() : reader.relay;
        reader.state = State.RELAYING;
        if (reader.relay.begin(reader.fetch)) {
            answer(reader, reader.fetch.status);
        }
    }

    private void answerGap(Reader reader, long readableFrom) {
        FeedFetch fetch = reader.fetch;
        fetch.clear();
        fetch.next = Math.max(fetch.from + 1, readableFrom);
        fetch.nextEvents = 0;
        fetch.snapshotIndex = feed.snapshots == null || feed.withholdsState() ? 0 : feed.snapshots.newestIndex();
        answer(reader, FeedStatus.GAP);
    }

    private void serveSnapshot(Reader reader, FeedFetch fetch) {
        FeedSnapshots snapshots = feed.snapshots;
        if (reader.transfer != null && !reader.transfer.serves(fetch)) {
            endTransfer(reader);
        }
        boolean isFenced = feed.withholdsState();
        if (reader.transfer == null && snapshots != null && !isFenced) {
            reader.transfer = snapshots.begin(fetch);
        }
        // A transfer from another member goes on after the repair.
        boolean mayBeElsewhere = isFenced || (reader.relay != null && fetch.from > 0);
        if (reader.transfer == null && mayBeElsewhere && reader.kind != Requester.MEMBER && fetch.from >= 0) {
            askOthers(reader);
        } else if (snapshots == null || reader.transfer == null || fetch.from < 0) {
            answer(reader, FeedStatus.NO_SNAPSHOT);
        } else if (!reader.transfer.isReading()) {
            long requests = reader.requests;
            reader.state = State.READING;
            snapshots.read(reader.transfer, fetch.from, result -> {
                if (reader.state != State.READING || reader.requests != requests) {
                    return;
                }
                if (reader.transfer == null || feed.withholdsState()) {
                    // The node was fenced during the read.
                    reader.state = State.WAITING;
                } else {
                    result.accept(fetch);
                    answer(reader, fetch.status);
                }
            });
        }
    }

    private void endTransfer(Reader reader) {
        if (reader.transfer != null && feed.snapshots != null) {
            feed.snapshots.end(reader.transfer);
            reader.transfer = null;
        }
    }

    private void answer(Reader reader, FeedStatus status) {
        if (reader.relay != null && reader.state != State.RELAYING) {
            reader.relay.dropPages();
        }
        if (status == FeedStatus.COMMANDS) {
            reader.timedIndex = reader.fetch.lastIndex();
            reader.timeMs = reader.fetch.timeMs;
        }
        reader.fetch.status = status;
        reader.fetch.outputIndex =
                Math.max(reader.fetch.outputIndex, feed.service.feed().outputIndex());
        reader.fetch.isDisputed |= feed.isDisputed.getAsBoolean();
        reader.fetch.history = raft.envelope().history().id();
        reader.heardNs = context.clock().nowNs();
        reader.sent = 0;
        if (reader.window != null) {
            FeedFetch page = reader.fetch;
            boolean isAtEnd = status == FeedStatus.COMMANDS && page.next > appliedIndex;
            reader.window.onAnswered(page.length(), page.hasSuccessor() && page.from != CommandFeed.END, isAtEnd);
        }
        if (reader.kind == Requester.LOCAL) {
            reader.state = State.ANSWERED;
            reader.fetch.complete();
        } else {
            reader.state = State.SENDING;
        }
    }

    /** Sends parts of a page as far as the link and the budget allow, and at least one. @return whether any left */
    private boolean send(Reader reader) {
        int most = Math.min(Envelope.USUAL_FRAME_LENGTH, context.transport().maxFrameLength()) - PART_OVERHEAD;
        boolean hasSent = false;
        do {
            long room = roomFor(reader);
            int count =
                    Math.min((int) Math.min(most, Math.max(room, SHORTEST_PART)), reader.fetch.length() - reader.sent);
            if (room <= 0 || !sendPart(reader, count)) {
                return hasSent;
            }
            hasSent = true;
            reader.sent += count;
            reader.heardNs = context.clock().nowNs();
            budget -= PART_OVERHEAD + count;
        } while (reader.sent < reader.fetch.length() && budget > 0);
        reader.state = reader.sent < reader.fetch.length() ? State.SENDING : State.ANSWERED;
        return true;
    }

    /** Replies and heartbeats would have to wait behind whatever the link has queued. The log must not starve a page that a member waits for. */
    private long roomFor(Reader reader) {
        if (reader.kind == Requester.CLIENT) {
            return context.transport().bulkRoom(reader.source);
        }
        boolean isUnasked = reader.window != null && reader.window.isAhead();
        return isUnasked ? context.transport().bulkRoomTo((int) reader.source) : Long.MAX_VALUE;
    }

    private boolean sendPart(Reader reader, int count) {
        int member = reader.kind == Requester.MEMBER ? (int) reader.source : 0;
        raft.envelope().write(frame, member, FeedPageEncoder.TEMPLATE_ID, FeedPageEncoder.BLOCK_LENGTH);
        reader.fetch.writePart(part.wrap(frame, Envelope.LENGTH), reader.sent, count);
        return member == 0
                ? context.transport().reply(reader.source, frame, 0, part.limit())
                : context.transport().send(member, frame, 0, part.limit());
    }

    boolean isIdle() {
        for (int i = 0; i < readers.size(); i++) {
            Reader reader = readers.get(i);
            boolean waitsForCommands = reader.state == State.WAITING && reader.fetch.from > raft.knownCommitIndex();
            if (reader.isInTransfer() || reader.state != State.ANSWERED && !waitsForCommands) {
                return false;
            }
        }
        return true;
    }

    /** @return whether nothing is left that has to be remembered */
    boolean releaseBuffers() {
        readers.removeIf(reader -> isForgettable(reader) && !reader.isInTransfer());
        for (int i = 0; i < readers.size(); i++) {
            if (readers.get(i).state == State.WAITING) {
                readers.get(i).fetch.releaseBuffers();
            }
            if (readers.get(i).fetch.from > appliedIndex) {
                readers.get(i).events.release();
            }
        }
        countPages();
        return readers.isEmpty() && cold == null && !isLoading;
    }
}
