package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.RaftConfig;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The part of the reserves that changes of cursors may use. */
class CursorAllowanceTest {
    private static final int MAX_UNCOMMITTED = 8_192;

    @Test
    void aChangeThatIsRefusedUsesNoneOfIt() {
        RaftConfig config =
                Scripted.CONFIG.toBuilder().maxUncommittedBytes(MAX_UNCOMMITTED).build();
        Scripted node = new Scripted(Scripted.members(3), new StreamJournal(), config).leadsEstablished();
        assertThat(node.append("x".repeat(MAX_UNCOMMITTED - 400))).isPositive();

        // Two of these take nearly the whole allowance.
        assertThat(deleteCursor(node, 8_100)).isEqualTo(Raft.BUSY);
        assertThat(deleteCursor(node, 8_100)).isEqualTo(Raft.BUSY);

        assertThat(deleteCursor(node, 200)).isPositive();
    }

    private static long deleteCursor(Scripted node, int length) {
        return node.raft.diskSpace().appendCursorChange(true, new UnsafeBuffer(new byte[length]), 0, length);
    }
}
