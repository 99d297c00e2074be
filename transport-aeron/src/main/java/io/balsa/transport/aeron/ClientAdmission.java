package io.balsa.transport.aeron;

import io.balsa.transport.aeron.StreamGate.Setup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Admits the streams of a client only if they leave the {@link MemberReserve} free, and the node has fewer clients than its limit. The
 * driver asks before it allocates anything. Any thread.
 */
final class ClientAdmission {
    /** By then an admitted stream has its buffers, or never gets them. */
    private static final long PENDING_NS = 2_000_000_000;

    /** Both directions, each with its answer. */
    private static final int HANDSHAKE_STREAMS_PER_MEMBER = 4;

    /** The driver opens links one by one. From a longer queue it would open those whose clients have given up, and are queuing again. */
    static final int MAX_OPENING = 32;

    private record Pending(long bytes, long sinceNs) {}

    private final AeronConfig.LinkConfig links;
    private final ErrorLog log;
    private final int maxClients;
    private final String limitName;
    private final Map<Long, Pending> pending = new HashMap<>();
    /** When the data streams were admitted for which this node has not created the reply stream yet. */
    private final Map<Long, Long> opening = new HashMap<>();

    private final Map<Long, Setup> linked = new HashMap<>();

    /** Both are null where space is not accounted for: with an external driver, or sparse buffers. */
    private @Nullable DriverDirectory directory;

    private @Nullable Reservations reservations;

    private MemberReserve reserve = MemberReserve.NONE;
    private byte[] encoded = reserve.encode();
    private long publishedAtNs;
    private int peers;

    ClientAdmission(int peers, int maxClients, AeronConfig.LinkConfig links, ErrorLog log) {
        this(peers, maxClients, links, log, Path.of("/proc/self/limits"));
    }

    ClientAdmission(int peers, int maxClients, AeronConfig.LinkConfig links, ErrorLog log, Path processLimits) {
        this.peers = peers;
        this.links = links;
        this.log = log;
        // Each client takes a socket, and the journal stops the node if it cannot open a file.
        this.maxClients = (int) Math.min(maxClients, maxOpenFiles(processLimits) / 2);
        limitName = this.maxClients == maxClients ? "the limit of balsa.limits.max-clients" : "half of ulimit -n";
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

    /** Whether to ignore a setup frame, which the client repeats. A slow client delays no other, because only this node's work counts. */
    synchronized boolean defers(Setup setup, long nowNs) {
        if (setup.streamId() != Channels.CLIENT_STREAM || !isNew(setup)) {
            return false;
        }
        opening.values().removeIf(sinceNs -> nowNs - sinceNs > PENDING_NS);
        return opening.size() >= MAX_OPENING;
    }

    synchronized void onReplyStream(Setup setup) {
        opening.remove(setup.key());
    }

    /** Why a stream must wait, or null. A handshake waits too if its data stream would, unless it renews the session of a link. */
    synchronized @Nullable Rejection refusal(Setup setup) {
        pending.values().removeIf(stream -> System.nanoTime() - stream.sinceNs() > PENDING_NS);
        if (!isNew(setup)) {
            return null;
        }
        boolean isDial = setup.streamId() == Channels.CLIENT_DIAL_STREAM;
        boolean isRenewal = isDial && linked.values().stream().anyMatch(link -> isSameClient(link, setup));
        if (!isRenewal && isFull(setup)) {
            return Rejection.TOO_MANY_CLIENTS;
        }
        long needed = bytesOf(setup) + (isDial && !isRenewal ? DriverSpace.linkBytes(links.clientTermLength()) : 0);
        long left = freeBytes() - needed;
        if (directory == null || (left >= reserve.bytes() && DriverSpace.leavesReserve(directory.parent(), left))) {
            return null;
        }
        String where = directory.parent().toString();
        report(setup, "the rest of " + where + " is kept for members; " + DriverSpace.remedy(where));
        return Rejection.NO_ROOM;
    }

    private boolean isNew(Setup setup) {
        return (setup.streamId() == Channels.CLIENT_STREAM || setup.streamId() == Channels.CLIENT_DIAL_STREAM)
                && !pending.containsKey(setup.key())
                && !linked.containsKey(setup.key());
    }

    private static boolean isSameClient(Setup one, Setup other) {
        return one.host().equals(other.host())
                && Channels.replyPort(one.sessionId()) == Channels.replyPort(other.sessionId());
    }

    private boolean isFull(Setup setup) {
        boolean isFull = linked.size() >= maxClients;
        if (isFull) {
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
            pending.put(setup.key(), new Pending(bytesOf(setup), System.nanoTime()));
            if (setup.streamId() == Channels.CLIENT_STREAM) {
                opening.put(setup.key(), System.nanoTime());
            }
        }
    }

    /** A data stream has its image. @return false at the limit, which a burst or an external driver can exceed */
    synchronized boolean tryLink(Setup setup) {
        if (isFull(setup)) {
            opening.remove(setup.key());
            return false;
        }
        linked.put(setup.key(), setup);
        return true;
    }

    /** Both directions have their buffers. */
    synchronized void onConnected(Setup setup) {
        pending.remove(setup.key());
    }

    synchronized void onUnlinked(Setup setup) {
        opening.remove(setup.key());
        linked.remove(setup.key(), setup);
    }
}
