package io.balsa.transport.aeron;

import io.balsa.transport.aeron.StreamGate.Setup;
import io.balsa.transport.aeron.StreamGate.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Admits the streams of a client only if they leave the {@link MemberReserve} free, and the node has fewer clients than its limit. The
 * driver asks before it allocates anything. Any thread.
 *
 * <p>Spare links never count against a client that needs its link. At the limit, one of them gives up its place. Space returns only seconds after
 * a link is closed, so spare links leave some free, and all are closed when that runs low.
 */
final class ClientAdmission {
    /** Links beyond the limit for the commands of an operator. Any client can claim one, so they are few. */
    static final int OPERATOR_LINKS = 8;
    /** Marks them in setup frames, beside {@link Channels#SPARE_FLAG}. */
    static final byte OPERATOR_FLAG = 2;

    /** By then an admitted stream has its buffers, or never gets them. */
    private static final long PENDING_NS = 2_000_000_000;

    /** Both directions, each with its answer. */
    private static final int HANDSHAKE_STREAMS_PER_MEMBER = 4;

    /** Spare links are closed when less of the headroom is left. By default, that also fits the driver of a client on this machine. */
    private static final int MIN_HEADROOM_PERCENT = 40;

    /** Aeron frees the buffers of a rejected stream after two liveness timeouts and this long, at the latest. */
    private static final long LINGER_NS = 5_000_000_000L;

    private static final long ROOM_CHECK_NS = 1_000_000_000;

    private record Pending(long bytes, long sinceNs, Setup setup) {}

    final OpeningStreams opening;
    final int maxClients;

    private final AeronConfig.LinkConfig links;
    private final ErrorLog log;
    private final int headroomLinks;
    private final String limitName;
    private final LinkedHashMap<Long, Pending> pending = new LinkedHashMap<>();
    private final Map<Long, Setup> linked = new HashMap<>();
    private final Set<Long> spares = new HashSet<>();

    /** Both are null where space is not accounted for: with an external driver, or sparse buffers. */
    private @Nullable DriverDirectory directory;

    private @Nullable Reservations reservations;

    private MemberReserve reserve = MemberReserve.NONE;
    private byte[] encoded = reserve.encode();
    private long publishedAtNs;
    private int peers;
    private boolean isRoomWanted;
    private long roomCheckedAtNs;
    /** Until then, the space of closed spare links is returning. */
    private long freedAtNs = System.nanoTime();

    ClientAdmission(int peers, int maxClients, AeronConfig config, ErrorLog log) {
        this(peers, maxClients, config, log, Path.of("/proc/self/limits"));
    }

    ClientAdmission(int peers, int maxClients, AeronConfig config, ErrorLog log, Path processLimits) {
        this.peers = peers;
        links = config.links();
        headroomLinks = links.spareHeadroom();
        opening = new OpeningStreams(links.maxOpening());
        this.log = log;
        // Each client takes a socket and two files, and the journal stops the node if it cannot open a file.
        this.maxClients = (int) Math.min(maxClients, maxOpenFiles(processLimits) / 4);
        limitName = this.maxClients == maxClients ? "the limit of balsa.limits.max-clients" : "a quarter of ulimit -n";
    }

    private static long maxOpenFiles(Path processLimits) {
        try {
            Matcher limit = Pattern.compile("Max open files +(\\d{1,18}) ").matcher(Files.readString(processLimits));
            return limit.find() ? Long.parseLong(limit.group(1)) : Long.MAX_VALUE;
        } catch (IOException notLinux) {
            return Long.MAX_VALUE;
        }
    }

    /** A driver has started, and has no links yet. Where space is scarce, clients get half of what the members do not need. */
    synchronized void onDriver(DriverDirectory started, Reservations ofDriver) {
        directory = started;
        reservations = ofDriver;
        long missing = missingBytes(0);
        long spare = Math.clamp(
                (DriverSpace.freeBytes(started.path()) - missing) / 2, 0, DriverSpace.linkBytes(links.termLength()));
        setReserve(new MemberReserve(missing, spare));
    }

    /** @return the bytes that clients must give up, because members were added */
    synchronized long onMembers(int count, int streams, long nowNs) {
        boolean hasGrown = count > peers;
        peers = count;
        onMemberStreams(streams, nowNs);
        return hasGrown ? Math.max(0, reserve.missingBytes() - freeBytes()) : 0;
    }

    /** So many data streams from and to members have their buffers. Called regularly. */
    synchronized void onMemberStreams(int streams, long nowNs) {
        if (missingBytes(streams) != reserve.missingBytes()) {
            setReserve(new MemberReserve(missingBytes(streams), reserve.spareBytes()));
        } else if (directory != null && Math.abs(nowNs - publishedAtNs) >= MemberReserve.PUBLISH_EVERY_NS) {
            publishedAtNs = nowNs;
            directory.publishReserve(encoded);
        }
    }

    private long missingBytes(int streams) {
        return Math.max(0, 2 * peers - streams) * DriverSpace.streamBytes(links.termLength())
                + DriverSpace.streamBytes(Channels.HANDSHAKE_TERM_LENGTH) * HANDSHAKE_STREAMS_PER_MEMBER * peers;
    }

    private void setReserve(MemberReserve changed) {
        reserve = changed;
        encoded = changed.encode();
        if (directory != null) {
            directory.publishReserve(encoded);
        }
    }

    /** A handshake waits too if its data stream would, unless it renews the session of a link. */
    synchronized Verdict judge(Setup setup) {
        if (!isNew(setup)) {
            return Verdict.ADMIT;
        }
        boolean isDial = setup.streamId() == Channels.CLIENT_DIAL_STREAM;
        boolean isRenewal = isDial && linked.values().stream().anyMatch(link -> isSameClient(link, setup));
        if (!isRenewal && isFull(setup)) {
            return Verdict.reject(Rejection.TOO_MANY_CLIENTS);
        }
        long needed = bytesOf(setup) + (isDial && !isRenewal ? bytesOfLinks(1) : 0);
        if (setup.isSpare() && !isRenewal) {
            boolean fits = !isFreeing() && hasRoom(needed + bytesOfLinks(headroomLinks));
            return fits ? Verdict.ADMIT : Verdict.reject(Rejection.NO_ROOM);
        }
        return hasRoom(needed) ? Verdict.ADMIT : withoutRoom(setup, needed);
    }

    /** If spare links have the space, the client gets no error, and repeats its setup frame until they have freed it. */
    private Verdict withoutRoom(Setup setup, long needed) {
        long spareBytes =
                spares.stream().map(linked::get).mapToLong(this::bytesOf).sum();
        boolean fitsWithoutSpares = spareBytes > 0 && hasRoom(needed - spareBytes);
        isRoomWanted |= fitsWithoutSpares;
        if (fitsWithoutSpares || isFreeing()) {
            return Verdict.IGNORE;
        }
        String where = Objects.requireNonNull(directory).parent().toString();
        report(setup, "the rest of " + where + " is kept for members; " + DriverSpace.remedy(where));
        return Verdict.reject(Rejection.NO_ROOM);
    }

    private boolean hasRoom(long bytes) {
        if (directory == null) {
            return true;
        }
        long left = freeBytes() - bytes;
        return left >= reserve.bytes() && DriverSpace.leavesReserve(directory.parent(), left);
    }

    private long bytesOfLinks(int count) {
        return count * DriverSpace.linkBytes(links.clientTermLength());
    }

    private boolean isFreeing() {
        return System.nanoTime() - freedAtNs < 0;
    }

    /** Whether the caller must close all spare links. Called regularly while there are any, because other processes take space too. */
    synchronized boolean reclaimsSpares(long nowNs) {
        if (Math.abs(nowNs - roomCheckedAtNs) >= ROOM_CHECK_NS) {
            roomCheckedAtNs = nowNs;
            isRoomWanted |= !hasRoom(bytesOfLinks(Math.ceilDiv(headroomLinks * MIN_HEADROOM_PERCENT, 100)));
        }
        if (!isRoomWanted) {
            return false;
        }
        isRoomWanted = false;
        freedAtNs = System.nanoTime() + 2 * links.livenessNs() + LINGER_NS;
        String where = Objects.requireNonNull(directory).parent().toString();
        log.warn("closing the spare links of clients, because " + where + " is nearly full; "
                + DriverSpace.remedy(where));
        return true;
    }

    private void expirePending() {
        while (!pending.isEmpty()
                && System.nanoTime() - pending.firstEntry().getValue().sinceNs() > PENDING_NS) {
            pending.pollFirstEntry();
        }
    }

    /** Whether it is a client's stream that has not been admitted. */
    synchronized boolean isNew(Setup setup) {
        expirePending();
        return Channels.isFromClient(setup.streamId())
                && !pending.containsKey(setup.key())
                && !linked.containsKey(setup.key());
    }

    private static boolean isSameClient(Setup one, Setup other) {
        return one.host().equals(other.host())
                && Channels.replyPort(one.sessionId()) == Channels.replyPort(other.sessionId());
    }

    private boolean isFull(Setup setup) {
        int limit = maxClients + (setup.isOperator() ? OPERATOR_LINKS : 0);
        boolean isFull = linked.size() - (setup.isSpare() ? 0 : spares.size()) >= limit;
        if (isFull && !setup.isSpare()) {
            report(setup, "there are already " + maxClients + ", " + limitName);
        }
        return isFull;
    }

    private void report(Setup setup, String why) {
        log.warn("a client at " + setup.host().getHostAddress() + " is not served: " + why);
    }

    /** Of a stream and the one that answers it. */
    long bytesOf(Setup setup) {
        boolean isData = setup.streamId() == Channels.CLIENT_STREAM;
        return DriverSpace.streamBytes(Math.max(0, setup.termLength()))
                + DriverSpace.streamBytes(isData ? links.clientTermLength() : Channels.HANDSHAKE_TERM_LENGTH);
    }

    /** Without what is promised: to admitted streams, and to those with longer terms than this node's, whose files have holes. */
    private long freeBytes() {
        if (directory == null || reservations == null) {
            return Long.MAX_VALUE;
        }
        expirePending();
        int longestTerm = Math.max(links.termLength(), links.clientTermLength());
        return DriverSpace.freeBytes(directory.path())
                - reservations.pendingBytes()
                - pending.values().stream().mapToLong(Pending::bytes).sum()
                - linked.values().stream()
                        .mapToInt(Setup::termLength)
                        .filter(length -> length > longestTerm)
                        .mapToLong(DriverSpace::streamBytes)
                        .sum();
    }

    synchronized void onAdmitted(Setup setup) {
        if (isNew(setup)) {
            pending.put(setup.key(), new Pending(bytesOf(setup), System.nanoTime(), setup));
        }
    }

    /** A data stream has its image. @return false at the limit, which a burst or an external driver can exceed */
    synchronized boolean tryLink(Setup setup) {
        if (isFull(asAdmitted(setup))) {
            opening.remove(setup);
            return false;
        }
        linked.put(setup.key(), setup);
        return true;
    }

    synchronized boolean wasAdmittedAsSpare(Setup setup) {
        return asAdmitted(setup).isSpare();
    }

    /** With the flags of its setup frame, which an image does not have. */
    private Setup asAdmitted(Setup setup) {
        return pending.get(setup.key()) instanceof Pending admitted ? admitted.setup() : setup;
    }

    /** Whether a spare link must give its place to the one just linked. */
    synchronized boolean isOverLimit() {
        return linked.size() > maxClients;
    }

    synchronized void setSpare(Setup setup, boolean isSpare) {
        if (isSpare && linked.containsKey(setup.key())) {
            spares.add(setup.key());
        } else {
            spares.remove(setup.key());
        }
    }

    /** Both directions have their buffers. */
    synchronized void onConnected(Setup setup) {
        pending.remove(setup.key());
    }

    synchronized void onUnlinked(Setup setup) {
        opening.remove(setup);
        spares.remove(setup.key());
        linked.remove(setup.key(), setup);
    }
}
