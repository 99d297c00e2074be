package io.balsa.internal.runtime;

import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.core.Raft;
import io.balsa.internal.request.ReplyBatch;

/** Whether what callers may send and get fits into the frames of a transport. */
public final class FrameFit {
    private FrameFit() {}

    /**
     * A command travels in a request and in an append. One that fits only the first would be appended and never replicated.
     *
     * @param max longest frame of the transport, in bytes
     * @throws IllegalArgumentException which says what to change
     */
    public static void check(int max, LimitsConfig limits) {
        int commandOverhead = Math.max(Sender.frameLength(0), Raft.COMMAND_OVERHEAD);
        require(max, "balsa.limits.max-command-length", limits.maxCommandLength(), commandOverhead);
        require(max, "balsa.limits.max-result-length", limits.maxResultLength(), ReplyBatch.frameLength(0));
    }

    private static void require(int max, String key, int length, int overhead) {
        if (length + overhead > max) {
            throw new IllegalArgumentException(key + " = " + length + " needs frames of " + (length + overhead)
                    + " bytes, but the transport's longest is " + max + ": lower it to " + (max - overhead)
                    + ", or let the transport take longer frames");
        }
    }
}
