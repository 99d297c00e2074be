package io.balsa.internal.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.codec.CursorChange;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.CursorRequest.Quiet;
import io.balsa.internal.wire.CursorRequest.Verdict;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/** The named cursors of feed readers, each with the index at which it resumes. A part of the replicated state. Loop thread. */
public final class Cursors {
    /** In a snapshot, in the place of a cursor's index, which is never 0: the {@link #clients} follow. */
    private static final long CLIENTS_MARK = 0;

    /** Likewise: the {@link Quiet} of the cursor before follows. */
    private static final long QUIET_MARK = -1;

    private final TreeMap<String, Cursor> byName = new TreeMap<>();
    /** By the name of a cursor: the authenticated name that it belongs to, if any (Rule 40). Its readers come and go under that name. */
    private final TreeMap<String, String> clients = new TreeMap<>();

    /** By the name of a cursor: what its last commit has said, if anything. */
    private final TreeMap<String, Quiet> quiet = new TreeMap<>();

    private final LongHashSet owners = new LongHashSet();
    private final CommandTimes commandTimes = new CommandTimes();

    /** Of the last command or event since the start or the restore; 0 for none. Not replicated. */
    long outputIndex;

    private long lowest = Long.MAX_VALUE;
    private String lowestName = "";
    private boolean hasOwners;

    /**
     * @param owner the reader that opened it last, which alone may move it; 0 if that reader named none
     * @param ownerSince index of the entry by which it did so; 0 before {@link #hasOwners}
     * @param usedInTerm in which it was last opened, or moved by its owner; 0 if that is not known. Before {@link #hasOwners} no snapshot holds it,
     *     so replicas may differ, and applying an entry must not depend on it
     */
    public record Cursor(long index, long owner, long ownerSince, long usedInTerm) {
        /** Whether the request is refused because it comes from another reader than the owner. */
        public boolean excludes(CursorRequest request) {
            return owner != request.reader()
                    && switch (request.change()) {
                        case OPEN -> request.claim() != null && request.claim().replaces() < ownerSince;
                        case MOVE -> true;
                        default -> false;
                    };
        }
    }

    /** Whether an entry has ever named a reader, or requested events. From then on, snapshots have data format 15. */
    public boolean hasOwners() {
        return hasOwners;
    }

    public boolean isOwner(long reader) {
        return owners.contains(reader);
    }

    public @Nullable Cursor find(String name) {
        return byName.get(name);
    }

    /** @param caller null for plain text, which may do everything */
    public boolean isOpenTo(String name, @Nullable Identity caller) {
        return caller == null
                || caller.role().includes(Identity.Role.OPERATE)
                || clients.getOrDefault(name, caller.name()).equals(caller.name());
    }

    /** The names of the cursors that belong to that authenticated name, in a new set. */
    public Set<String> namesOf(String client) {
        Set<String> names = new TreeSet<>(clients.keySet());
        names.removeIf(name -> !client.equals(clients.get(name)));
        return names;
    }

    /** There are commands or events up to that index. */
    void onOutput(long index, long timeMs) {
        if (index > outputIndex) {
            outputIndex = index;
            commandTimes.onCommands(index, timeMs, lowest);
        }
    }

    Map<String, Long> oldestUnreadMs() {
        Map<String, Long> times = new TreeMap<>();
        byName.forEach((name, cursor) -> times.put(name, commandTimes.firstFrom(cursor.index())));
        return times;
    }

    /** A copy, by name. */
    public Map<String, Long> indexes() {
        Map<String, Long> indexes = new TreeMap<>();
        byName.forEach((name, cursor) -> indexes.put(name, cursor.index()));
        return indexes;
    }

    public int size() {
        return byName.size();
    }

    public boolean has(String name) {
        return byName.containsKey(name);
    }

    /** The index of the cursor that is furthest behind; {@link Long#MAX_VALUE} if there is none. */
    public long lowest() {
        return lowest;
    }

    /** The name of that cursor; empty if there is none. */
    public String lowestName() {
        return lowestName;
    }

    /**
     * Applies an entry of the type {@code CURSOR}. A late copy of a move changes nothing, because a move never goes back.
     *
     * @param caller null for plain text, and while the cluster's version lets everybody use every cursor
     * @return its kind
     */
    CursorChange apply(EntryFrame entry, @Nullable Identity caller, ResultBuffer result) {
        CursorRequest request = CursorRequest.decode(entry.buffer(), entry.offset(), entry.length());
        if (request == null) {
            throw new IllegalStateException(entry + " changes a cursor in a way that this release does not know");
        }
        // The format with events always has owners.
        hasOwners |= request.claim() != null || request.change() == CursorChange.KEEP_EVENTS;
        result.withoutLimit();
        Cursor before = byName.get(request.name());
        if (!isOpenTo(request.name(), caller)) {
            Verdict refusal = request.change() == CursorChange.MOVE ? Verdict.OTHER_OWNER : Verdict.OTHER_NAME;
            result.putByte((byte) refusal.ordinal()).putLong(0);
            return request.change();
        }
        if (before != null && before.excludes(request)) {
            result.putByte((byte) Verdict.OTHER_OWNER.ordinal()).putLong(before.ownerSince());
            return request.change();
        }
        Verdict verdict = request.index() > entry.index() ? Verdict.BEYOND_LOG : change(request, before, entry);
        Cursor after = byName.get(request.name());
        if (after == null) {
            clients.remove(request.name());
            quiet.remove(request.name());
        } else if (caller != null && verdict == Verdict.DONE) {
            // Also at a move, so that a reader which runs through an upgrade or a switch to TLS gets its cursor.
            clients.putIfAbsent(request.name(), caller.name());
        }
        result.putByte((byte) verdict.ordinal()).putLong(after == null ? 0 : after.index());
        if (after != null && request.change() == CursorChange.OPEN && request.claim() != null) {
            boolean followsEntry = after.index() == entry.index() + 1;
            result.putLong(after.ownerSince())
                    .putLong(followsEntry ? entry.term() : 0)
                    .putLong(followsEntry ? TimeStamps.millis(entry.clusterTimeMs()) : 0);
            if (quiet.get(request.name()) instanceof Quiet since) {
                result.putBytes(since.toBytes());
            }
        }
        summarize();
        return request.change();
    }

    private Verdict change(CursorRequest request, @Nullable Cursor before, EntryFrame entry) {
        switch (request.change()) {
            case OPEN -> byName.put(request.name(), opened(request, before, entry));
            case MOVE -> {
                if (before == null) {
                    return Verdict.MISSING;
                }
                if (request.index() >= before.index()) {
                    quiet.compute(request.name(), (_, _) -> request.quiet());
                }
                long term = request.claim() == null ? before.usedInTerm() : entry.term();
                byName.put(
                        request.name(),
                        new Cursor(
                                Math.max(before.index(), request.index()), before.owner(), before.ownerSince(), term));
            }
            case DELETE -> byName.remove(request.name());
            default -> {}
        }
        return Verdict.DONE;
    }

    private Cursor opened(CursorRequest request, @Nullable Cursor before, EntryFrame entry) {
        if (before != null && request.claim() != null && before.owner() == request.reader()) {
            // A repeated request must not set the cursor again.
            return before;
        }
        long index = request.index() == CommandFeed.END ? entry.index() + 1 : request.index();
        if (index == CursorRequest.KEEP) {
            index = before == null ? 1 : before.index();
        } else if (before != null && resumesInQuiet(request, before)) {
            index = before.index();
        } else {
            quiet.remove(request.name());
        }
        return new Cursor(index, request.reader(), hasOwners ? entry.index() : 0, entry.term());
    }

    /** Then the cursor stays. Only the reader can tell whether that holds for its topics, and otherwise opens it again without a checkpoint. */
    private boolean resumesInQuiet(CursorRequest request, Cursor before) {
        return request.claim() != null
                && request.claim().checkpoint() != null
                && quiet.get(request.name()) instanceof Quiet since
                && since.index() <= request.index()
                && request.index() <= before.index();
    }

    private void summarize() {
        lowest = Long.MAX_VALUE;
        lowestName = "";
        owners.clear();
        for (Map.Entry<String, Cursor> named : byName.entrySet()) {
            Cursor cursor = named.getValue();
            if (cursor.index() < lowest) {
                lowest = cursor.index();
                lowestName = named.getKey();
            }
            owners.add(cursor.owner());
        }
    }

    /** Each cursor's index, the length of its name, and the name. */
    public byte[] toBytes(Predicate<String> isListed) {
        return toBytes(isListed, false);
    }

    /** As {@link #toBytes(Predicate)}. If {@link #hasOwners}, the cursor's other numbers follow each name. Any {@link #clients} come last. */
    byte[] toSnapshot() {
        byte[] cursors = toBytes(_ -> true, hasOwners);
        if (clients.isEmpty()) {
            return cursors;
        }
        int mostPerClient = 2 * (1 + Identity.MAX_NAME_BYTES);
        ByteBuffer bytes = ByteBuffer.allocate(cursors.length + Long.BYTES + clients.size() * mostPerClient);
        bytes.put(cursors).putLong(CLIENTS_MARK);
        clients.forEach((name, client) -> putName(putName(bytes, name), client));
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private static ByteBuffer putName(ByteBuffer into, String name) {
        byte[] bytes = name.getBytes(UTF_8);
        return into.put((byte) bytes.length).put(bytes);
    }

    private static String readName(ByteBuffer from) {
        byte[] bytes = new byte[Byte.toUnsignedInt(from.get())];
        from.get(bytes);
        return new String(bytes, UTF_8);
    }

    private byte[] toBytes(Predicate<String> isListed, boolean withOwners) {
        int length = byName.keySet().stream()
                .mapToInt(name -> 5 * Long.BYTES + 1 + name.length() + Quiet.LENGTH)
                .sum();
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        byName.forEach((name, cursor) -> {
            if (!isListed.test(name)) {
                return;
            }
            putName(bytes.putLong(cursor.index()), name);
            if (withOwners) {
                bytes.putLong(cursor.owner()).putLong(cursor.ownerSince()).putLong(cursor.usedInTerm());
            }
            if (withOwners && quiet.get(name) instanceof Quiet since) {
                bytes.putLong(QUIET_MARK).put(since.toBytes());
            }
        });
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /** Reads all that remains. @throws java.nio.BufferUnderflowException when these bytes are no cursors */
    static Cursors read(ByteBuffer from, boolean hasOwners) {
        Cursors cursors = new Cursors();
        cursors.hasOwners = hasOwners;
        while (from.hasRemaining()) {
            long index = from.getLong();
            if (index == CLIENTS_MARK) {
                break;
            }
            if (index == QUIET_MARK && !cursors.byName.isEmpty()) {
                cursors.quiet.put(cursors.byName.lastKey(), Quiet.read(from));
                continue;
            }
            String name = readName(from);
            Cursor cursor = hasOwners
                    ? new Cursor(index, from.getLong(), from.getLong(), from.getLong())
                    : new Cursor(index, 0, 0, 0);
            cursors.byName.put(name, cursor);
        }
        while (from.hasRemaining()) {
            cursors.clients.put(readName(from), readName(from));
        }
        cursors.summarize();
        return cursors;
    }
}
