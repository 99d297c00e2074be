package io.balsa.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.EntryDecoder;
import io.balsa.codec.FeedEventDecoder;
import io.balsa.codec.HeldRangeDecoder;
import io.balsa.codec.HostHeartbeatDecoder;
import io.balsa.codec.ReportedLimitsDecoder;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.SessionReplyDecoder;
import io.balsa.codec.SessionSilenceDecoder;
import io.balsa.codec.SettledCommandDecoder;
import io.balsa.codec.SnapshotWantedDecoder;
import io.balsa.codec.StateCheckDecoder;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Release 0.9.0 reads and writes these bytes at fixed offsets, which its own schema does not have. */
class ReleasedLayoutTest {
    @Test
    void fieldsAtTheEndOfABlock() {
        assertThat(RequestsDecoder.roundTripUsEncodingOffset()).isZero();
        assertThat(SnapshotWantedDecoder.hasStateEncodingOffset()).isEqualTo(40);
        assertThat(HostHeartbeatDecoder.downHostsEncodingOffset()).isEqualTo(25);
        assertThat(SessionReplyDecoder.ownCheckEncodingOffset()).isEqualTo(26);
        assertThat(EntryDecoder.orderEncodingOffset()).isEqualTo(53);
        assertThat(EntryDecoder.callerIdEncodingOffset()).isEqualTo(54);
    }

    @Test
    void limitsAfterAReply() {
        assertThat(List.of(
                        ReportedLimitsDecoder.electionTimeoutMsEncodingOffset(),
                        ReportedLimitsDecoder.maxEntryLengthEncodingOffset(),
                        ReportedLimitsDecoder.commandCostNsEncodingOffset()))
                .containsExactly(4, 8, 12);
    }

    /** They follow each other, or a payload follows them, so they cannot grow. */
    @Test
    void recordsWithoutAHeader() {
        assertThat(List.of(
                        StateCheckDecoder.BLOCK_LENGTH,
                        HeldRangeDecoder.BLOCK_LENGTH,
                        FeedEventDecoder.BLOCK_LENGTH,
                        SettledCommandDecoder.BLOCK_LENGTH,
                        SessionSilenceDecoder.BLOCK_LENGTH))
                .containsExactly(32, 16, 24, 17, 24);
    }
}
