package io.balsa.internal.divergence;

import static io.balsa.internal.divergence.Checks.NONE;

import io.balsa.codec.CheckReportDecoder;
import io.balsa.internal.divergence.Votes.Dissent;
import io.balsa.internal.divergence.Votes.Peer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Compares the checks in a report with those of this replica, and records agreements and dissents in the {@link Votes}. */
final class Comparison {
    /** Of the last report: the position of the first own check that differs. */
    int firstDiffering;
    /** Of the last report: whether any check agrees. */
    boolean hasEqual;
    /** Of the last report: the newest index with equal state hashes, or with equal results where no hashes can be compared; 0 for none. */
    long equalStateAt;
    /** Whether the last report had a dissent that was not known. */
    boolean hasNewDissent;
    /** Of any report: the last check that only results could decide, and whose digests cover different entries; 0 for none. */
    long unalignedAt;

    private final Checks checks;
    private final Votes votes;
    private final StateHasher hasher;
    private final int digestFormat;
    // The newest checks at which another member had the same digest and the same state hash.
    private long digestAgreedAt;
    private long stateAgreedAt;
    private @Nullable Dissent ofMajority;

    Comparison(Checks checks, Votes votes, StateHasher hasher, int digestFormat) {
        this.checks = checks;
        this.votes = votes;
        this.hasher = hasher;
        this.digestFormat = digestFormat;
    }

    /** Forgets all checks and votes, which say nothing about a new state. */
    void reset() {
        checks.clear();
        votes.forgetAll();
        digestAgreedAt = 0;
        stateAgreedAt = 0;
        unalignedAt = 0;
    }

    /** Returns the first dissent that a majority shares; null for none. */
    @Nullable
    Dissent compare(Peer peer, CheckReportDecoder report, long nowNs) {
        firstDiffering = NONE;
        hasEqual = false;
        equalStateAt = 0;
        hasNewDissent = false;
        ofMajority = null;
        int offset = firstCheckIn(report);
        int end = endOfChecksIn(report);
        for (; end - offset >= Checks.LENGTH && ofMajority == null; offset += Checks.LENGTH) {
            long index = Checks.index(report.buffer(), offset);
            peer.onCheck(report.buffer(), offset);
            int position = checks.find(index);
            if (position >= 0) {
                compareCheck(peer, position, report, offset, nowNs);
            }
        }
        return ofMajority;
    }

    /** Of a report that cannot be compared, only how far the member has come is of use. */
    static void skip(Peer peer, CheckReportDecoder report) {
        int last = endOfChecksIn(report) - Checks.LENGTH;
        if (last >= firstCheckIn(report)) {
            peer.reportedIndex = Math.max(peer.reportedIndex, Checks.index(report.buffer(), last));
        }
    }

    private static int firstCheckIn(CheckReportDecoder report) {
        return report.limit() + CheckReportDecoder.checksHeaderLength();
    }

    private static int endOfChecksIn(CheckReportDecoder report) {
        return firstCheckIn(report) + Math.min(report.checksLength() / Checks.LENGTH, Checks.MAX_COUNT) * Checks.LENGTH;
    }

    /** The state comes first: if it differs, it may have begun to before the results did. */
    private void compareCheck(Peer peer, int position, CheckReportDecoder report, int theirsAt, long nowNs) {
        DirectBuffer own = checks.bytes();
        DirectBuffer frame = report.buffer();
        int ownAt = position * Checks.LENGTH;
        long index = Checks.index(own, ownAt);
        long ownHash = report.stateHashFormat() == hasher.format ? Checks.stateHash(own, ownAt) : 0;
        long hash = Checks.stateHash(frame, theirsAt);
        long digest = Checks.digest(frame, theirsAt);
        boolean hasSameFormat = report.digestFormat() == digestFormat;
        boolean haveHashes = hash != 0 && ownHash != 0;
        boolean haveDigests = hasSameFormat && Checks.from(frame, theirsAt) == Checks.from(own, ownAt);
        boolean statesDiffer = haveHashes && hash != ownHash;
        boolean digestsDiffer = haveDigests && digest != Checks.digest(own, ownAt);
        if (statesDiffer) {
            long agreedAt = stateAgreedAt < index ? stateAgreedAt : 0;
            onDissent(new Dissent(peer.id, peer.source, index, true, hash, agreedAt, nowNs));
        } else if (haveHashes) {
            votes.onAgreement(peer.id, index, true);
            stateAgreedAt = votes.hasDissent() ? stateAgreedAt : Math.max(stateAgreedAt, index);
        }
        if (digestsDiffer) {
            long agreedAt = Math.max(Checks.from(own, ownAt), digestAgreedAt < index ? digestAgreedAt : 0);
            onDissent(new Dissent(peer.id, peer.source, index, false, digest, Math.min(agreedAt, index - 1), nowNs));
        } else if (haveDigests) {
            votes.onAgreement(peer.id, index, false);
            digestAgreedAt = votes.hasDissent() ? digestAgreedAt : Math.max(digestAgreedAt, index);
        }
        if (statesDiffer || digestsDiffer) {
            peer.onDifferingCheck();
            firstDiffering = firstDiffering == NONE ? position : firstDiffering;
        } else if (haveHashes || haveDigests) {
            peer.onEqualCheck(index, haveHashes || resultsShowEqualStates(peer, position));
            hasEqual = true;
            equalStateAt = !haveHashes && expectsHashes(report) ? equalStateAt : index;
        } else if (hasSameFormat && !expectsHashes(report)) {
            unalignedAt = index;
        }
    }

    private boolean expectsHashes(CheckReportDecoder report) {
        return !hasher.isAbsent() && report.stateHashFormat() == hasher.format && !Reports.isHashDisabled(report);
    }

    /** Results are the only evidence that a state machine without a hash gives. They do not outweigh a difference that was seen. */
    private boolean resultsShowEqualStates(Peer peer, int position) {
        return hasher.isAbsent() && checks.coversCommands(position) && !peer.isDisputed;
    }

    private void onDissent(Dissent dissent) {
        hasNewDissent |= votes.add(dissent);
        if (ofMajority == null && votes.isOfMajority(dissent)) {
            ofMajority = dissent;
        }
    }
}
