package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.codec.ClusterRequestDecoder;
import io.balsa.codec.ClusterRequestEncoder;
import io.balsa.codec.ClusterRequestKind;
import io.balsa.codec.MemberChange;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Requests about the cluster come from anybody who reaches the port. */
class ClusterRequestReaderTest {
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[256]);
    private final int length = encode();

    private int encode() {
        ClusterRequestEncoder request = new ClusterRequestEncoder()
                .wrap(payload, 0)
                .kind(ClusterRequestKind.CHANGE)
                .fromIndex(7)
                .target(0);
        request.memberCount(2)
                .next()
                .id(4)
                .priority(2)
                .change(MemberChange.PUT)
                .address("host:1")
                .next()
                .id(1)
                .priority(0)
                .change(MemberChange.REMOVE)
                .address("");
        return request.limit();
    }

    private @Nullable MembershipChange read(int bytes) {
        return ClusterRequestReader.read(new ClusterRequestDecoder(), payload, 0, bytes);
    }

    @Test
    void readsAChange() {
        assertThat(read(length))
                .isEqualTo(
                        MembershipChange.from(7).put(new Member(4, "host:1", 2)).remove(1));
    }

    @Test
    void readsNothingOfWhatWasCut() {
        for (int bytes = 0; bytes < length; bytes++) {
            assertThat(read(bytes)).isNull();
        }
    }

    @Test
    void survivesEveryByteOfAPayload() {
        for (int at = 0; at < length; at++) {
            byte before = payload.getByte(at);
            for (int value = 0; value < 256; value++) {
                payload.putByte(at, (byte) value);
                read(length);
            }
            payload.putByte(at, before);
        }
        assertThat(read(length)).isNotNull();
    }
}
