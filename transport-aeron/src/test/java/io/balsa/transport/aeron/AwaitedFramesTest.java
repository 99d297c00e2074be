package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.AppendEntriesEncoder;
import io.balsa.codec.AppendReplyEncoder;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.codec.ReadIndexRequestEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class AwaitedFramesTest {
    private static final int OFFSET = 8;

    private final AwaitedFrames frames = new AwaitedFrames();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[512]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    private boolean isAwaited() {
        return frames.isAwaited(frame, OFFSET, frame.capacity() - OFFSET);
    }

    private void requireAwaitedOnce() {
        assertThat(isAwaited()).isTrue();
        assertThat(isAwaited()).isFalse();
    }

    @Test
    void aReadIsAwaitedButNoSignOfLife() {
        ReadIndexRequestEncoder request = new ReadIndexRequestEncoder().wrapAndApplyHeader(frame, OFFSET, header);
        assertThat(isAwaited()).isFalse();
        request.correlationId(1);
        assertThat(isAwaited()).isTrue();
    }

    @Test
    void anAppendIsAwaitedWithEntriesANewCommitIndexOrANewRead() {
        AppendEntriesEncoder append = new AppendEntriesEncoder().wrapAndApplyHeader(frame, OFFSET, header);
        append.leaderCommit(7);
        requireAwaitedOnce();
        append.readRound(1);
        requireAwaitedOnce();
        append.entryCount(1);
        int shortHead = MessageHeaderEncoder.ENCODED_LENGTH + AppendEntriesEncoder.silentMembersEncodingOffset();
        assertThat(frames.isAwaited(frame, OFFSET, shortHead)).isTrue();
    }

    @Test
    void aReplyIsAwaitedUnlessItRepeatsTheLast() {
        AppendReplyEncoder reply = new AppendReplyEncoder().wrapAndApplyHeader(frame, OFFSET, header);
        reply.matchIndex(7);
        requireAwaitedOnce();
        reply.readRound(1);
        requireAwaitedOnce();
        header.groupId(2);
        requireAwaitedOnce();
    }
}
