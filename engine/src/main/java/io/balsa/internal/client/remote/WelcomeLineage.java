package io.balsa.internal.client.remote;

import io.balsa.codec.WelcomeDecoder;
import io.balsa.internal.membership.Lineage;
import org.agrona.collections.ArrayUtil;
import org.jspecify.annotations.Nullable;

/** Reads the lineage of a welcome. Welcomes also answer keep-alives, so an unchanged one allocates nothing. Loop thread. */
final class WelcomeLineage {
    private byte[] encoded = ArrayUtil.EMPTY_BYTE_ARRAY;
    private @Nullable Lineage decoded;

    /** Leaves the decoder at its start. @return null if the lineage is damaged */
    @Nullable
    Lineage read(WelcomeDecoder welcome) {
        for (WelcomeDecoder.MemberDecoder member : welcome.member()) {
            member.skipAddress();
        }
        if (!isUnchanged(welcome)) {
            encoded = new byte[welcome.lineageLength()];
            welcome.getLineage(encoded, 0, encoded.length);
            decoded = Lineage.decode(encoded);
        }
        welcome.sbeRewind();
        return decoded;
    }

    private boolean isUnchanged(WelcomeDecoder welcome) {
        boolean isSame = welcome.lineageLength() == encoded.length;
        int offset = welcome.limit() + WelcomeDecoder.lineageHeaderLength();
        for (int i = 0; isSame && i < encoded.length; i++) {
            isSame = encoded[i] == welcome.buffer().getByte(offset + i);
        }
        return isSame;
    }
}
