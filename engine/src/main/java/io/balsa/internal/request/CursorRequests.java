package io.balsa.internal.request;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.Reason;
import io.balsa.codec.CursorChange;
import io.balsa.internal.core.Raft;
import io.balsa.internal.statemachine.Cursors;
import io.balsa.internal.statemachine.Cursors.Cursor;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.CursorRequest.Verdict;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The leader's side of requests about named cursors: answers those that need no log entry, or must not get one. Loop thread. */
final class CursorRequests {
    private static final byte[] NOTHING = {};

    /** For a name that may not read the whole feed. All such names together leave a quarter of the cursors to the others. */
    private static final int CURSORS_PER_NAME = 16;

    Supplier<byte[]> replayRecord = () -> NOTHING;

    private final LoopContext context;
    private final Service service;
    private final Answers answers;

    /** New cursors whose entries are not applied yet, by their names. They count towards the limits. Empty and shared until the first. */
    private Map<String, Creation> creations = Collections.emptyMap();

    /**
     * @param lastIndex its entry has no later index in that term
     * @param client as {@link Authorizer#topicReaderOf}
     */
    private record Creation(
            long term, long lastIndex, @Nullable String client) {}

    CursorRequests(LoopContext context, Service service, Answers answers) {
        this.context = context;
        this.service = service;
        this.answers = answers;
    }

    /** @return what is to be appended; null if the request has been answered */
    @Nullable
    CursorRequest admit(Requester from, DirectBuffer payload, int offset, int length) {
        CursorRequest request = CursorRequest.decode(payload, offset, length);
        Cursors cursors = service.feed().cursors();
        String client = context.authorizer().topicReaderOf(from);
        if (!context.isLeader()) {
            answers.notAppended(from, Reason.NOT_LEADER);
        } else if (request == null) {
            answers.notAppended(from, Reason.FAILED);
        } else if (!hasAppliedEarlierTerms()
                || (client != null && service.clusterVersion() < RuleVersions.CURSOR_RIGHTS)) {
            // The state may lack cursors, or not record whose they are. The sender asks again.
            answers.notAppended(from, Reason.NOT_LEADER);
        } else if (request.change() == CursorChange.LIST) {
            answer(
                    from,
                    Verdict.DONE,
                    cursors == null
                            ? NOTHING
                            : cursors.toBytes(client == null ? _ -> true : cursors.namesOf(client)::contains));
        } else if (request.change() == CursorChange.REPLAY_RECORD) {
            answer(from, Verdict.DONE, replayRecord.get());
        } else if (request.change() == CursorChange.KEEP_EVENTS) {
            return admitKeepEvents(from);
        } else if (client != null && cursors != null && isForeign(request.name(), cursors, client)) {
            answer(
                    from,
                    request.change() == CursorChange.MOVE ? Verdict.OTHER_OWNER : Verdict.OTHER_NAME,
                    new byte[Long.BYTES]);
        } else {
            return admitChange(
                    from,
                    service.clusterVersion() < RuleVersions.QUIET_CURSORS ? request.withoutQuiet() : request,
                    cursors);
        }
        return null;
    }

    /** Also a cursor without a name, which the replicas would give to the first one. */
    private static boolean isForeign(String name, Cursors cursors, String client) {
        return cursors.has(name) && !cursors.namesOf(client).contains(name);
    }

    /** An entry in the reserves of a full disk names no caller, so the replicas cannot check its right to the cursor. */
    boolean mayUseReserves(Requester from, CursorRequest request) {
        Cursors cursors = service.feed().cursors();
        return (request.change() == CursorChange.MOVE || request.change() == CursorChange.DELETE)
                && cursors != null
                && cursors.isOpenTo(request.name(), context.authorizer().callerOf(from));
    }

    private @Nullable CursorRequest admitKeepEvents(Requester from) {
        if (service.feed().events().isRequested()) {
            answer(from, Verdict.DONE, new byte[Long.BYTES]);
            return null;
        }
        return new CursorRequest(CursorChange.KEEP_EVENTS, "", 0);
    }

    private @Nullable CursorRequest admitChange(Requester from, CursorRequest request, @Nullable Cursors cursors) {
        Cursor cursor = cursors == null ? null : cursors.find(request.name());
        Verdict verdict = checkPosition(request, cursor);
        if (verdict == null) {
            verdict = cursor != null && isExcluded(request, cursor)
                    ? Verdict.OTHER_OWNER
                    : verdictWithoutEntry(request, cursors, context.authorizer().topicReaderOf(from));
        }
        if (verdict == Verdict.OTHER_LOG) {
            answer(from, verdict, lastSharedWith(request));
            return null;
        }
        if (verdict != null) {
            ByteBuffer since = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            answer(
                    from,
                    verdict,
                    since.putLong(cursor == null ? 0 : cursor.ownerSince()).array());
            return null;
        }
        return request.reader() != 0 ? request : request.withoutClaim();
    }

    /** As text; empty for none. */
    private byte[] lastSharedWith(CursorRequest request) {
        Checkpoint at =
                Objects.requireNonNull(Objects.requireNonNull(request.claim()).checkpoint());
        Checkpoint shared = FeedPositions.lastShared(context.raft(), service, at.history(), at.index() - 1, at.term());
        // After the number that every refusal has, and that earlier releases end with.
        return ("\0".repeat(Long.BYTES) + (shared == null ? "" : shared)).getBytes(StandardCharsets.US_ASCII);
    }

    /** A deposed leader may not know the present owner, so a commit is refused only when its entry is applied. An open is simply repeated. */
    private static boolean isExcluded(CursorRequest request, Cursor cursor) {
        return request.change() == CursorChange.OPEN && cursor.excludes(request);
    }

    private @Nullable Verdict checkPosition(CursorRequest request, @Nullable Cursor cursor) {
        Raft raft = context.raft();
        boolean opens = request.change() == CursorChange.OPEN;
        Checkpoint at = request.claim() == null ? null : request.claim().checkpoint();
        if (at != null && at.term() != 0) {
            return FeedPositions.checkCheckpoint(raft, service, at);
        }
        return at != null && opens ? FeedPositions.checkIndex(raft, service, at.index(), cursor) : null;
    }

    private boolean hasAppliedEarlierTerms() {
        Raft raft = context.raft();
        long index = service.reachedIndex();
        return index >= raft.firstIndex() && raft.termAt(index) == raft.term();
    }

    private @Nullable Verdict verdictWithoutEntry(
            CursorRequest request, @Nullable Cursors cursors, @Nullable String client) {
        if (request.change() != CursorChange.OPEN) {
            Verdict withoutCursors = request.change() == CursorChange.DELETE ? Verdict.DONE : Verdict.MISSING;
            return cursors == null ? withoutCursors : null;
        }
        return (cursors != null && cursors.has(request.name())) || reserve(request.name(), cursors, client)
                ? null
                : Verdict.TOO_MANY;
    }

    /** @return whether there is room for that new cursor */
    private boolean reserve(String name, @Nullable Cursors cursors, @Nullable String client) {
        Raft raft = context.raft();
        creations = creations.isEmpty() ? new TreeMap<>() : creations;
        creations
                .entrySet()
                .removeIf(each -> each.getKey().equals(name)
                        || each.getValue().term != raft.term()
                        || each.getValue().lastIndex <= service.reachedIndex()
                        || (cursors != null && cursors.has(each.getKey())));
        int limit = context.limits().maxClients();
        if (client != null) {
            long own = creations.values().stream()
                            .filter(each -> client.equals(each.client))
                            .count()
                    + (cursors == null ? 0 : cursors.namesOf(client).size());
            limit = own < CURSORS_PER_NAME ? limit - limit / 4 : 0;
        }
        boolean hasRoom = creations.size() + (cursors == null ? 0 : cursors.size()) < limit;
        if (hasRoom) {
            // An entry that names the caller may come first.
            creations.put(name, new Creation(raft.term(), raft.lastIndex() + 2, client));
        }
        return hasRoom;
    }

    private void answer(Requester to, Verdict verdict, byte[] rest) {
        ResultBuffer result = new ResultBuffer(1 + rest.length);
        result.putByte((byte) verdict.ordinal()).putBytes(rest, 0, rest.length);
        answers.applied(to, context.raft().commitIndex(), context.raft().term(), result);
    }
}
