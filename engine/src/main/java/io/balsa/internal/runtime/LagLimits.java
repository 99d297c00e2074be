package io.balsa.internal.runtime;

import io.balsa.internal.core.AppendLimit;
import io.balsa.internal.core.Replication;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.CarrierSafeLogger;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Logs on a leader which limit holds a lagging member back. Limits take turns as acknowledgements arrive, so it takes samples, and names the
 * most frequent. Loop thread.
 */
final class LagLimits implements Replication.LagHandler {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node.LagLimits");

    /** No divisor of the usual timers and round trips, so that the samples do not all fall into the same phase. */
    private static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(97);

    private static final long LAGGING_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long REPEAT_NS = TimeUnit.MINUTES.toNanos(10);

    private static final class Lag {
        final Map<String, Integer> limits = new TreeMap<>();
        long sample = -1;
        long sinceNs;
        long quietUntilNs;

        Lag(long nowNs) {
            quietUntilNs = nowNs;
        }
    }

    private final LoopContext context;
    private final Map<Integer, Lag> byMember = new HashMap<>();

    private long samples;
    private long sampledAtNs;

    LagLimits(LoopContext context) {
        this.context = context;
    }

    /** Once a turn, after its frames were flushed. */
    void poll(long nowNs) {
        if (samples == 0 || nowNs - sampledAtNs >= SAMPLE_NS) {
            samples++;
            sampledAtNs = nowNs;
            context.raft().members().replication().findLagging(this);
        }
    }

    @Override
    public void onLagging(int member, long entries, AppendLimit limit) {
        Lag lag = byMember.get(member);
        if (lag == null) {
            lag = new Lag(sampledAtNs);
            byMember.put(member, lag);
        }
        boolean goesOn = lag.sample == samples - 1;
        lag.sample = samples;
        if (!goesOn || sampledAtNs - lag.quietUntilNs < 0) {
            lag.sinceNs = sampledAtNs;
            lag.limits.clear();
            return;
        }
        // Appends that wait in the link fill the append window too, so the link comes first.
        String ofLink = context.transport().sendLimit(member);
        lag.limits.merge(ofLink != null ? ofLink : describe(limit), 1, Integer::sum);
        if (sampledAtNs - lag.sinceNs >= LAGGING_NS) {
            lag.quietUntilNs = sampledAtNs + REPEAT_NS;
            String mostFrequent = Collections.max(lag.limits.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            LOG.log(
                    Level.WARNING,
                    name() + ": node " + member + " lags by " + entries + " entries, and is held back by "
                            + mostFrequent + "; see docs/tuning.md#settings-for-a-distance");
        }
    }

    private String name() {
        Envelope own = context.raft().envelope();
        return "node " + own.nodeId() + (own.groupId() == 0 ? "" : " of group " + own.groupId());
    }

    private static String describe(AppendLimit limit) {
        return switch (limit) {
            case WINDOW_MESSAGES ->
                "balsa.raft.window-messages of this node. Raise it, unless that member's disk is slow";
            case WINDOW_BYTES -> "balsa.raft.window-bytes of this node. Raise it, unless that member's disk is slow";
            case JOURNAL -> "reading old entries from this node's disk";
            case NONE -> "no window, but the speed of this node or of the link";
        };
    }
}
