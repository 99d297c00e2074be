package io.balsa.internal.client.remote;

import io.balsa.codec.WelcomeDecoder;
import io.balsa.codec.WelcomeDecoder.MemberDecoder;
import io.balsa.config.Address;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Where nodes can be reached: the members that nodes reported, and the addresses the client began with. Only the leader's
 * report removes an address, because any other node may have been removed itself and know none of today's members. Loop
 * thread.
 */
final class NodeAddresses {
    private final List<String> configured;
    private final Int2ObjectHashMap<String> byId = new Int2ObjectHashMap<>();
    private final UnsafeBuffer learnedFrom = new UnsafeBuffer(0, 0);
    /** In the order in which to try them. No report changes the order of known ones, so each gets its turn. */
    private final SequencedSet<String> addresses;

    private List<String> reported = List.of();
    private boolean hasFormer;

    NodeAddresses(List<String> configured) {
        this.configured = configured;
        this.addresses = new LinkedHashSet<>(configured);
    }

    /** One more to try, until a leader reports the members. */
    void add(String address) {
        hasFormer |= addresses.add(address);
    }

    /** Every known address in turn. */
    String next() {
        String address = addresses.getFirst();
        addresses.addLast(address);
        return address;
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

    /** How many addresses there are to try. */
    int size() {
        return addresses.size();
    }

    /** Learns the members of a frame that was found whole, whose group of members begins there. Usually they are the same again. */
    void learn(WelcomeDecoder welcome, DirectBuffer frame, int offset, int length) {
        if (length == learnedFrom.capacity() && isLearned(frame, offset)) {
            return;
        }
        byte[] copy = new byte[length];
        frame.getBytes(offset, copy);
        learnedFrom.wrap(copy);
        Set<String> members = new LinkedHashSet<>();
        for (MemberDecoder member : welcome.member()) {
            int id = member.id();
            String address = member.address();
            if (id > 0 && isAddress(address)) {
                byId.put(id, address);
                members.add(address);
            }
        }
        reported = List.copyOf(members);
        addresses.addAll(members);
        hasFormer = true;
    }

    /** The last report came from the leader: nodes that it does not name are members no more. */
    void forgetFormer() {
        if (hasFormer) {
            hasFormer = false;
            byId.values().removeIf(address -> !reported.contains(address));
            addresses.removeIf(address -> !reported.contains(address) && !configured.contains(address));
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
