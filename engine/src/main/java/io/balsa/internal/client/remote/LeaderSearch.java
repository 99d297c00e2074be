package io.balsa.internal.client.remote;

import io.balsa.config.RaftConfig;
import io.balsa.spi.Plausible;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next address: the leader's if it is known, else that of one member after the other. A dead address costs a timeout, so
 * {@linkplain NodeAddresses fallbacks} are tried only when the members are unreachable or have long been without a leader. Loop thread.
 */
final class LeaderSearch {
    /** How long an address that could not be reached is not tried in its turn. */
    private static final long AVOID_NS = TimeUnit.SECONDS.toNanos(2);
    /** Before any node told: that of nodes which are told nothing. */
    private static final long USUAL_ELECTION_NS = RaftConfig.builder().build().electionTimeoutNs();
    /** No node is waited for longer, whatever one tells. */
    private static final long LONGEST_ELECTION_NS = TimeUnit.HOURS.toNanos(1);

    /** Election timeouts that a failover may take, with a split vote. */
    private static final int FAILOVER_TIMEOUTS = 4;
    /** After so long among fallbacks a member is tried again. */
    private static final long FALLBACK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The address is that of the leader, or a fallback, or the caller has named it. */
    private static final byte GIVEN = 0;

    /** It is that of a member in its turn, which no node has named as the leader. */
    private static final byte GUESS = 1;

    /** It is a guess, and may be that of a dead voter, without which the others elect. */
    private static final byte DISPENSABLE = 2;

    private final NodeAddresses addresses;
    private final SharedLinks shared;
    private final Predicate<String> isReady;
    private final Map<String, Avoided> avoided = new HashMap<>();
    private String aimedAt = "";
    private int nodeId;
    private int leaderId;
    private long term;
    private long electionNs = USUAL_ELECTION_NS;
    /** Since the last node that served this client. */
    private boolean isSearching;

    private long searchBeganNs;
    private boolean isAtFallback;
    private long fallbacksBeganNs;
    /** Whether the address was known to be down when it was chosen, for lack of a better one. */
    private boolean isLastResort;

    /** How the address was chosen. One byte, because a process can have a client for each of many groups. */
    private byte choice = GIVEN;

    /**
     * An address that could not be reached.
     *
     * @param term known then: a node that is elected in a later one can be reached by others
     * @param wasSilent whether its link was down then or later. If that link is ready again, the node was only slow
     */
    private record Avoided(long sinceNs, long term, boolean wasSilent) {}

    /** @param isReady whether a link to that address is up */
    LeaderSearch(NodeAddresses addresses, SharedLinks shared, Predicate<String> isReady) {
        this.isReady = isReady;
        this.shared = shared;
        this.addresses = addresses;
    }

    /** The node at the other end; 0 when there is none. */
    int nodeId() {
        return nodeId;
    }

    /** The leader as that node knows it; 0 when unknown. */
    int leaderId() {
        return leaderId;
    }

    /** The highest that a node has reported. */
    long term() {
        return term;
    }

    /** Whether the node at the other end leads: nobody else takes requests. */
    boolean isAtLeader() {
        return nodeId != 0 && leaderId == nodeId;
    }

    /** The election timeout of the node that was arrived at last. */
    long electionNs() {
        return electionNs;
    }

    /** The address to try next; not the one before, if there is another. */
    String aim(boolean needsLeader, long nowNs) {
        begin(nowNs);
        addresses.skipLearners(needsLeader);
        String leader = isLeaderElsewhere(nowNs) ? addresses.of(leaderId) : null;
        aimAt(leader != null ? leader : next(nowNs));
        if (leader == null && !isAtFallback) {
            choice = !hasFailed(aimedAt) && mayAnotherVoterBeDown() ? DISPENSABLE : GUESS;
        }
        return aimedAt;
    }

    /** Once as many have failed as a majority can do without, the others are not dead but slow or distant, or no leader will be elected. */
    private boolean mayAnotherVoterBeDown() {
        long failed = addresses.voters().stream().filter(this::hasFailed).count();
        return failed > 0 && failed < (addresses.voters().size() - 1) / 2;
    }

    /** Whether the next address should be tried as soon as the present one is slow to connect. */
    boolean isDispensable() {
        return choice == DISPENSABLE;
    }

    /**
     * The member to turn to while the present one is slow to answer; null to keep waiting. Any member can name the leader, so a guess is not
     * worth a whole timeout if another costs only a hello. The guess has not failed: its link goes on connecting, and it gets its next turn.
     */
    @Nullable
    String readyAlternative(long nowNs) {
        if (choice == GIVEN || isLikelyToAnswer(aimedAt, nowNs)) {
            return null;
        }
        for (String member : addresses.members()) {
            if (isLikelyToAnswer(member, nowNs)) {
                addresses.moveToEnd(member);
                return member;
            }
        }
        return null;
    }

    /** A link may stay ready for a while after its node has said goodbye. */
    private boolean isLikelyToAnswer(String address, long nowNs) {
        return ageNs(address, nowNs) >= AVOID_NS && isReady.test(address);
    }

    /** As {@link #aim}, for a given address. */
    String aimAt(String address) {
        aimedAt = address;
        choice = GIVEN;
        isLastResort = shared.isDown(address);
        nodeId = 0;
        leaderId = 0;
        return aimedAt;
    }

    /** The address of the present connection. */
    String aimedAt() {
        return aimedAt;
    }

    /** Whether the present address has turned out to be down since it was chosen or last answered. */
    boolean hasGoneDown() {
        return !isLastResort && shared.isDown(aimedAt);
    }

    /** How many clients on the same links are searching. */
    int concurrentSearches() {
        return shared.searches();
    }

    private void begin(long nowNs) {
        if (!isSearching) {
            isSearching = true;
            isAtFallback = false;
            searchBeganNs = nowNs;
        }
    }

    /** The node at the other end serves this client. */
    void end() {
        isSearching = false;
    }

    private String next(long nowNs) {
        String member = best(addresses.members(), nowNs);
        String fallback = null;
        if (isFallbackDue(nowNs)) {
            shared.addFallbacks();
            fallback = best(addresses.fallbacks(), nowNs);
        }
        boolean takesFallback =
                fallback != null && (member == null || shared.isDown(member) || !shared.isDown(fallback));
        fallbacksBeganNs = isAtFallback ? fallbacksBeganNs : nowNs;
        isAtFallback = takesFallback;
        String address = takesFallback ? fallback : member;
        if (address == null) {
            return aimedAt;
        }
        addresses.moveToEnd(address);
        return address;
    }

    private boolean isFallbackDue(long nowNs) {
        if (addresses.members().stream().allMatch(shared::isDown) && !isLastResort) {
            return true;
        }
        if (isAtFallback && nowNs - fallbacksBeganNs >= FALLBACK_NS) {
            return false;
        }
        return nowNs - searchBeganNs >= Math.max(AVOID_NS, FAILOVER_TIMEOUTS * electionNs)
                || addresses.members().stream().allMatch(member -> hasFailed(member) || shared.isDown(member));
    }

    /** The first that is not avoided, best with a spare link, or else the one that is so for longest; one that is down only if all are. Never the present one. */
    private @Nullable String best(Collection<String> candidates, long nowNs) {
        String best = null;
        long bestAgeNs = Long.MIN_VALUE;
        for (String address : candidates) {
            long ageNs = shared.isDown(address) ? -1 : Math.min(ageNs(address, nowNs), AVOID_NS);
            // Only at first, because the members with a link may be cut off from the majority.
            ageNs += nowNs - searchBeganNs < electionNs && isReady.test(address) ? 1 : 0;
            if (ageNs > bestAgeNs && !address.equals(aimedAt)) {
                best = address;
                bestAgeNs = ageNs;
            }
        }
        return best;
    }

    /** Whether that address has failed in the present search, and not answered since. */
    boolean hasFailed(String address) {
        Avoided known = avoided.get(address);
        return isSearching && known != null && known.sinceNs - searchBeganNs >= 0;
    }

    /** For how long that address is avoided by now; endless when it is not. */
    private long ageNs(String address, long nowNs) {
        Avoided known = avoidance(address);
        return known == null ? Long.MAX_VALUE : nowNs - known.sinceNs;
    }

    /** Null if that address is not avoided, or its link has recovered. A link may time out a little later than the client that used it. */
    private @Nullable Avoided avoidance(String address) {
        Avoided known = avoided.get(address);
        if (known == null) {
            return null;
        }
        if (isReady.test(address)) {
            return known.wasSilent ? null : known;
        }
        if (!known.wasSilent) {
            avoided.put(address, new Avoided(known.sinceNs, known.term, true));
        }
        return known;
    }

    /** Another cluster answers from now on, whose terms may be lower. */
    void forgetTerm() {
        term = 0;
    }

    /** A node told who it is and whom it follows. One that lags behind what is known already says nothing of the leader. */
    void arrived(int nodeId, int leaderId, long term, long electionNs) {
        if (this.nodeId != nodeId) {
            addresses.onAnswer(aimedAt, nodeId);
        }
        this.nodeId = nodeId;
        isLastResort = false;
        this.electionNs = Math.min(electionNs, LONGEST_ELECTION_NS);
        avoided.remove(aimedAt);
        avoided.remove(addresses.of(nodeId));
        // One answer with a term that cannot be must not make all later ones old.
        long known = Plausible.isTerm(this.term, term) ? this.term : 0;
        this.leaderId = term < known ? 0 : leaderId;
        this.term = Math.max(term, known);
        if (this.leaderId != 0 || term > known) {
            addresses.adoptReport();
        }
    }

    /** Whether another node leads and may be reached directly. */
    boolean isLeaderElsewhere(long nowNs) {
        if (leaderId == 0 || leaderId == nodeId) {
            return false;
        }
        String address = addresses.of(leaderId);
        Avoided known = address == null ? null : avoidance(address);
        return address != null
                && !shared.isDown(address)
                && (known == null || nowNs - known.sinceNs >= avoidLeaderNs() || known.term < term);
    }

    /** The address of the leader, if it is another node that has failed in this search; otherwise null. */
    @Nullable
    String unreachedLeader() {
        String address = leaderId == 0 || leaderId == nodeId ? null : addresses.of(leaderId);
        return address != null && (hasFailed(address) || shared.isDown(address)) ? address : null;
    }

    /** How long a node is avoided even when others name it as the leader: as long as they may take to notice its death and elect. */
    private long avoidLeaderNs() {
        return electionNs / 5 * 7;
    }

    /** The node aimed at, or arrived at, cannot be reached or does not answer. */
    void failed(long nowNs) {
        leave(nowNs);
        nodeId = 0;
        leaderId = 0;
    }

    /** The node arrived at will close. */
    void leave(long nowNs) {
        begin(nowNs);
        avoid(aimedAt, nowNs);
        addresses.aliasesOf(nodeId).forEach(alias -> avoid(alias, nowNs));
        avoid(addresses.of(nodeId), nowNs);
    }

    private void avoid(@Nullable String address, long nowNs) {
        if (address != null) {
            avoided.put(address, new Avoided(nowNs, term, !isReady.test(address)));
        }
    }
}
