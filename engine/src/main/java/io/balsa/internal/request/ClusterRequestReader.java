package io.balsa.internal.request;

import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.codec.ClusterRequestDecoder;
import io.balsa.codec.ClusterRequestDecoder.MemberDecoder;
import io.balsa.codec.ClusterRequestKind;
import io.balsa.codec.GroupSizeEncodingDecoder;
import io.balsa.codec.MemberChange;
import io.balsa.config.Address;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Reads requests about the cluster. Nothing of one is believed before its lengths and values were looked at. */
final class ClusterRequestReader {
    private static final int HEAD = ClusterRequestDecoder.BLOCK_LENGTH + GroupSizeEncodingDecoder.ENCODED_LENGTH;

    private ClusterRequestReader() {}

    /** The change that a request asks for, which is empty when it asks for something else; null when it is damaged. */
    static @Nullable MembershipChange read(
            ClusterRequestDecoder request, DirectBuffer payload, int offset, int length) {
        if (length < HEAD) {
            return null;
        }
        request.wrap(payload, offset, ClusterRequestDecoder.BLOCK_LENGTH, ClusterRequestDecoder.SCHEMA_VERSION);
        int kind = request.kindRaw();
        boolean isKnown = kind >= ClusterRequestKind.MEMBERS.value() && kind <= ClusterRequestKind.HOLD_UPGRADE.value()
                || kind == ClusterRequestKind.CHANGE_WITH_DEMOTION.value();
        if (!isKnown || !isWhole(payload, offset + ClusterRequestDecoder.BLOCK_LENGTH, offset + length)) {
            return null;
        }
        try {
            return changeOf(request);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static boolean isWhole(DirectBuffer payload, int groupAt, int end) {
        GroupSizeEncodingDecoder group = new GroupSizeEncodingDecoder().wrap(payload, groupAt);
        int block = group.blockLength();
        int at = groupAt + GroupSizeEncodingDecoder.ENCODED_LENGTH;
        for (int left = group.numInGroup(); left > 0; left--) {
            int head = block + MemberDecoder.addressHeaderLength();
            if (block < MemberDecoder.sbeBlockLength() || end - at < head) {
                return false;
            }
            int addressLength = payload.getInt(at + block, ClusterRequestDecoder.BYTE_ORDER);
            if (addressLength < 0 || addressLength > end - at - head) {
                return false;
            }
            at += head + addressLength;
        }
        return at == end;
    }

    /** @throws IllegalArgumentException when a value cannot be */
    private static MembershipChange changeOf(ClusterRequestDecoder request) {
        MembershipChange change = MembershipChange.from(request.fromIndex());
        for (MemberDecoder member : request.member()) {
            int id = member.id();
            int priority = member.priority();
            int what = member.changeRaw();
            String address = member.address();
            if (what == MemberChange.REMOVE.value()) {
                change = change.remove(id);
            } else if (what == MemberChange.PROMOTE.value()) {
                change = change.promote(id);
            } else if (what == MemberChange.DEMOTE.value()) {
                change = change.demote(id);
            } else {
                Address.parse(address);
                Member named = new Member(id, address, priority);
                change = what == MemberChange.LEARN.value() ? change.putLearner(named) : change.put(named);
            }
        }
        return change;
    }
}
