package io.balsa.simulator.plan;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.config.SessionConfig;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Registers;
import io.balsa.simulator.machine.Chance;

/** Results and messages around their limits, which differ between the members. */
final class LongOutput {
    /** The limits are from one to {@link #LIMITS} times this many bytes. */
    private static final int STEP = 64;

    private static final int LIMITS = 3;
    /** Of a result or message: above every limit. */
    static final int MAX_LENGTH = (LIMITS + 1) * STEP;

    /** As {@link #STEP}, for all the results that a member retains. */
    private static final long RETAINED_STEP = 512;

    private static final byte[] PADDING = new byte[MAX_LENGTH];

    private LongOutput() {}

    static NodeOptions withLimitsOf(int nodeId, NodeOptions options, boolean dropsResults) {
        int share = 1 + nodeId % LIMITS;
        int limit = dropsResults ? MAX_LENGTH : STEP * share;
        SessionConfig usual = options.sessions();
        return options.limits(
                        options.limits().toBuilder().maxResultLength(limit).build())
                .sessions(new SessionConfig(
                        usual.timeoutNs(),
                        usual.maxOpen(),
                        usual.maxCommands(),
                        usual.maxResultBytes(),
                        new SessionConfig.Messages(
                                limit,
                                usual.messages().queueBytes(),
                                usual.messages().maxTotalBytes()),
                        dropsResults ? RETAINED_STEP * share : 0));
    }

    /** The same on every replica: half of the time the least, else any up to {@link #MAX_LENGTH}. */
    static int lengthOf(long number, int least) {
        return Math.max(least, Math.floorMod(Chance.mix(~number), 2 * MAX_LENGTH) - MAX_LENGTH);
    }

    /** Only the result of a plain write grows, because the history needs those of all other calls. */
    static void pad(Command command, ResultWriter result) {
        if (Registers.isWrite(command)) {
            result.putBytes(PADDING, 0, lengthOf(command.index(), result.length()) - result.length());
        }
    }
}
