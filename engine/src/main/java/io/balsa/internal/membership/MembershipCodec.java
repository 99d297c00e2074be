package io.balsa.internal.membership;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.ConfigurationDecoder;
import io.balsa.codec.ConfigurationDecoder.MemberDecoder;
import io.balsa.codec.ConfigurationEncoder;
import io.balsa.codec.GroupSizeEncodingDecoder;
import io.balsa.codec.MemberKind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A membership as the payload of an entry of type CONFIGURATION, and back. Rare, so it may allocate. */
public final class MembershipCodec {
    private static final int BYTES_PER_MEMBER = 16;

    private MembershipCodec() {}

    /** The payload: template {@code Configuration} without a header. */
    public static byte[] encode(Membership membership) {
        return encode(membership, Set.of());
    }

    /**
     * As {@link #encode(Membership)}, with the ids of those who were members and are none any more. They stand in room behind the fields of each
     * member, which releases that know nothing of them pass over, as they do with fields that are added to a message.
     *
     * @param taken ids of all who ever were members
     */
    public static byte[] encode(Membership membership, Set<Integer> taken) {
        return encode(membership, taken, Map.of());
    }

    /**
     * As {@link #encode(Membership, Set)}, with the generations of members that were readmitted. Each member's is the last byte of its room. That
     * is too little for an id, so releases that know the ids pass over it too.
     */
    public static byte[] encode(Membership membership, Set<Integer> taken, Map<Integer, Integer> generations) {
        int count = membership.voters().size()
                + membership.outgoing().size()
                + membership.learners().size();
        Set<Integer> removed = new TreeSet<>(taken);
        membership.all().forEach(member -> removed.remove(member.id()));
        int idsPerMember = count == 0 ? 0 : (removed.size() + count - 1) / count;
        int room = 16 + count * idsPerMember * Integer.BYTES;
        for (List<Member> part : List.of(membership.voters(), membership.outgoing(), membership.learners())) {
            for (Member member : part) {
                room += BYTES_PER_MEMBER + member.address().length();
            }
        }
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[room]);
        ConfigurationEncoder encoder = new ConfigurationEncoder().wrap(buffer, 0);
        ConfigurationEncoder.MemberEncoder group = encoder.memberCount(count);
        // Equal configurations are equal bytes, in an entry as in a snapshot: who is no member takes no room.
        Map<Integer, Integer> ofMembers = new TreeMap<>(generations);
        ofMembers.keySet().removeIf(id -> membership.find(id) == null);
        Room ids = new Room(encoder, removed.iterator(), idsPerMember, ofMembers);
        int blockLength = MemberDecoder.sbeBlockLength() + ids.length();
        buffer.putShort(ConfigurationDecoder.BLOCK_LENGTH, (short) blockLength, ConfigurationDecoder.BYTE_ORDER);
        put(group, membership.voters(), MemberKind.VOTER, ids);
        put(group, membership.outgoing(), MemberKind.OUTGOING_VOTER, ids);
        put(group, membership.learners(), MemberKind.LEARNER, ids);
        byte[] payload = new byte[encoder.limit()];
        buffer.getBytes(0, payload);
        return payload;
    }

    private static void put(
            ConfigurationEncoder.MemberEncoder group, List<Member> members, MemberKind kind, Room room) {
        for (Member member : members) {
            group.next().id(member.id()).priority(member.priority()).kind(kind);
            room.putNext(member.id());
            group.address(member.address());
        }
    }

    /** Ids of removed members, as many behind each member; 0 where none is left. Then its generation, if anybody has one. */
    private record Room(
            ConfigurationEncoder encoder, Iterator<Integer> ids, int perMember, Map<Integer, Integer> generations) {
        private int length() {
            return perMember * Integer.BYTES + (generations.isEmpty() ? 0 : 1);
        }

        private void putNext(int member) {
            for (int i = 0; i < perMember; i++) {
                int at = encoder.limit();
                encoder.buffer().putInt(at, ids.hasNext() ? ids.next() : 0, ConfigurationDecoder.BYTE_ORDER);
                encoder.limit(at + Integer.BYTES);
            }
            if (!generations.isEmpty()) {
                encoder.buffer()
                        .putByte(
                                encoder.limit(),
                                generations.getOrDefault(member, 0).byteValue());
                encoder.limit(encoder.limit() + 1);
            }
        }
    }

    /** The generations of readmitted members, by id, that a payload names which {@link #isSound}. */
    public static Map<Integer, Integer> generations(DirectBuffer payload, int offset) {
        Map<Integer, Integer> generations = new TreeMap<>();
        ConfigurationDecoder decoder = new ConfigurationDecoder()
                .wrap(payload, offset, ConfigurationDecoder.BLOCK_LENGTH, ConfigurationDecoder.SCHEMA_VERSION);
        for (MemberDecoder member : decoder.member()) {
            int room = member.actingBlockLength() - MemberDecoder.sbeBlockLength();
            int generation = room % Integer.BYTES == 0 ? 0 : payload.getByte(decoder.limit() - 1);
            if (generation > 0) {
                generations.put(member.id(), generation);
            }
            member.skipAddress();
        }
        return generations;
    }

    /** The ids of removed members that a payload names which {@link #isSound}. */
    public static Set<Integer> removed(DirectBuffer payload, int offset) {
        Set<Integer> removed = new TreeSet<>();
        ConfigurationDecoder decoder = new ConfigurationDecoder()
                .wrap(payload, offset, ConfigurationDecoder.BLOCK_LENGTH, ConfigurationDecoder.SCHEMA_VERSION);
        for (MemberDecoder member : decoder.member()) {
            int end = decoder.limit();
            int room = member.actingBlockLength() - MemberDecoder.sbeBlockLength();
            for (int at = end - room; at + Integer.BYTES <= end; at += Integer.BYTES) {
                removed.add(payload.getInt(at, ConfigurationDecoder.BYTE_ORDER));
            }
            member.skipAddress();
        }
        removed.remove(0);
        return removed;
    }

    /** Whether {@link #decode} will find a membership with voters in these bytes. Reads nothing beyond them. */
    public static boolean isSound(DirectBuffer payload, int offset, int length) {
        int end = offset + length;
        int at = offset + ConfigurationDecoder.BLOCK_LENGTH;
        if (length - ConfigurationDecoder.BLOCK_LENGTH < GroupSizeEncodingDecoder.ENCODED_LENGTH) {
            return false;
        }
        GroupSizeEncodingDecoder group = new GroupSizeEncodingDecoder().wrap(payload, at);
        int block = group.blockLength();
        boolean hasVoters = false;
        at += GroupSizeEncodingDecoder.ENCODED_LENGTH;
        for (int left = group.numInGroup(); left > 0; left--) {
            int head = block + MemberDecoder.addressHeaderLength();
            if (block < MemberDecoder.sbeBlockLength() || end - at < head || !isSoundMember(payload, at)) {
                return false;
            }
            hasVoters |= kindAt(payload, at) == MemberKind.VOTER.value();
            int addressLength = payload.getInt(at + block, ConfigurationDecoder.BYTE_ORDER);
            if (addressLength < 0 || addressLength > end - at - head) {
                return false;
            }
            at += head + addressLength;
        }
        return hasVoters && at == end;
    }

    private static boolean isSoundMember(DirectBuffer payload, int at) {
        int id = payload.getInt(at + MemberDecoder.idEncodingOffset(), ConfigurationDecoder.BYTE_ORDER);
        int priority = payload.getInt(at + MemberDecoder.priorityEncodingOffset(), ConfigurationDecoder.BYTE_ORDER);
        int kind = kindAt(payload, at);
        return id > 0 && priority >= 0 && kind >= MemberKind.VOTER.value() && kind <= MemberKind.LEARNER.value();
    }

    private static int kindAt(DirectBuffer payload, int at) {
        return payload.getByte(at + MemberDecoder.kindEncodingOffset()) & 0xff;
    }

    /** The membership of a payload that {@link #isSound}. */
    public static Membership decode(DirectBuffer payload, int offset) {
        ConfigurationDecoder decoder = new ConfigurationDecoder()
                .wrap(payload, offset, ConfigurationDecoder.BLOCK_LENGTH, ConfigurationDecoder.SCHEMA_VERSION);
        List<Member> voters = new ArrayList<>();
        List<Member> outgoing = new ArrayList<>();
        List<Member> learners = new ArrayList<>();
        for (MemberDecoder member : decoder.member()) {
            int id = member.id();
            int priority = member.priority();
            List<Member> part = switch (member.kind()) {
                case OUTGOING_VOTER -> outgoing;
                case LEARNER -> learners;
                default -> voters;
            };
            // All groups of a host name the same few addresses.
            part.add(new Member(id, member.address().intern(), priority));
        }
        return new Membership(voters, outgoing, learners);
    }
}
