package io.balsa.internal.client.remote;

import io.balsa.codec.MemberKind;
import io.balsa.codec.WelcomeDecoder;
import io.balsa.codec.WelcomeDecoder.MemberDecoder;
import io.balsa.config.Address;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Where nodes can be reached. The <em>members</em> are those of the latest report that is up to date, and at first the configured addresses.
 * All others are <em>fallbacks</em>: former members, what lagging nodes reported, and learners while the client needs the leader. Only the leader's report removes an address, because any
 * other node may have been removed itself. A configured address is never removed, because the cluster may be restored there. Loop thread.
 */
final class NodeAddresses {
    private final List<String> configured;
    private final Int2ObjectHashMap<String> byId = new Int2ObjectHashMap<>();
    private final UnsafeBuffer learnedFrom = new UnsafeBuffer(0, 0);
    /** The nodes that have answered at configured addresses, which may be spelled in another way than the members report them. */
    private final Map<String, Integer> answeredBy = HashMap.newHashMap(3);

    // In the order in which to try them. No report changes the order within either, so each address gets its turn.
    private final SequencedSet<String> members;
    private final SequencedSet<String> fallbacks = LinkedHashSet.newLinkedHashSet(3);

    private List<String> reported = List.of();
    private Set<String> reportedLearners = Collections.emptySet();
    // Of the report that was adopted last.
    private List<String> learners = List.of();
    private List<String> voters = List.of();

    private boolean skipsLearners;
    private boolean isReportAdopted;
    private boolean hasFormer;

    NodeAddresses(List<String> configured) {
        this.configured = configured;
        this.members = new LinkedHashSet<>(configured);
    }

    /** One more fallback, until a leader reports the members. */
    void add(String address) {
        if (!members.contains(address) && !fallbacks.contains(address)) {
            fallbacks.addFirst(address);
            hasFormer = true;
        }
    }

    Collection<String> members() {
        return members;
    }

    Collection<String> fallbacks() {
        return fallbacks;
    }

    /** One address for each; none before a report is adopted. */
    List<String> voters() {
        return voters;
    }

    /** Whether learners are fallbacks. A learner serves reads, but is not elected. */
    void skipLearners(boolean skips) {
        if (skips != skipsLearners) {
            skipsLearners = skips;
            (skips ? members : fallbacks).removeAll(learners);
            (skips ? fallbacks : members).addAll(learners);
        }
    }

    /** A known address has had its turn. */
    void moveToEnd(String address) {
        (members.contains(address) ? members : fallbacks).addLast(address);
    }

    void onAnswer(String address, int nodeId) {
        if (configured.contains(address)) {
            answeredBy.put(address, nodeId);
            isReportAdopted = false;
        }
    }

    /** The configured addresses at which that node has answered. */
    List<String> aliasesOf(int nodeId) {
        return configured.stream()
                .filter(address -> answeredBy.getOrDefault(address, -1) == nodeId)
                .toList();
    }

    /** Where a node can be reached, or null when nobody told. */
    @Nullable
    String of(int nodeId) {
        return byId.get(nodeId);
    }

    List<Integer> ids() {
        return byId.keySet().stream().sorted().toList();
    }

    boolean isReported(String address) {
        return reported.contains(address);
    }

    /** Learns the members of a frame that was found whole, whose group of members begins there. Usually they are the same again. */
    void learn(WelcomeDecoder welcome, DirectBuffer frame, int offset, int length) {
        if (length == learnedFrom.capacity() && isLearned(frame, offset)) {
            return;
        }
        byte[] copy = new byte[length];
        frame.getBytes(offset, copy);
        learnedFrom.wrap(copy);
        Set<String> named = new LinkedHashSet<>();
        Set<String> namedLearners = new LinkedHashSet<>();
        for (MemberDecoder member : welcome.member()) {
            int id = member.id();
            boolean isLearner = member.kindRaw() == MemberKind.LEARNER.value();
            String address = member.address();
            if (id > 0 && isAddress(address)) {
                byId.put(id, address);
                named.add(address);
                if (isLearner) {
                    namedLearners.add(address);
                }
            }
        }
        reported = List.copyOf(named);
        reportedLearners = namedLearners;
        reported.forEach(this::add);
        isReportAdopted = false;
        hasFormer = true;
    }

    /** The last report is up to date: it names the members, and all other addresses become fallbacks. */
    void adoptReport() {
        if (isReportAdopted || reported.isEmpty()) {
            return;
        }
        isReportAdopted = true;
        Set<String> present = new LinkedHashSet<>(reported);
        for (String address : configured) {
            if (present.contains(of(answeredBy.getOrDefault(address, 0)))) {
                present.add(address);
            }
        }
        voters = reported.stream().filter(address -> !isLearner(address)).toList();
        learners = present.stream().filter(this::isLearner).toList();
        if (skipsLearners) {
            learners.forEach(present::remove);
        }
        members.reversed().forEach(fallbacks::addFirst);
        fallbacks.removeAll(present);
        members.retainAll(present);
        members.addAll(present);
    }

    private boolean isLearner(String address) {
        return reportedLearners.contains(
                reported.contains(address) ? address : of(answeredBy.getOrDefault(address, 0)));
    }

    /** The last report came from the leader: nodes that it does not name are members no more. */
    void forgetFormer() {
        if (hasFormer) {
            hasFormer = false;
            byId.values().removeIf(address -> !reported.contains(address));
            fallbacks.removeIf(address -> !reported.contains(address) && !configured.contains(address));
        }
    }

    private boolean isLearned(DirectBuffer frame, int offset) {
        for (int i = 0; i < learnedFrom.capacity(); i++) {
            if (learnedFrom.getByte(i) != frame.getByte(offset + i)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAddress(String text) {
        try {
            Address.parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
