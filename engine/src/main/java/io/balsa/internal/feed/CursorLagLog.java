package io.balsa.internal.feed;

import io.balsa.internal.statemachine.FeedState;
import io.balsa.spi.CarrierSafeLogger;
import java.util.HashMap;
import java.util.Map;

/** Logs when a cursor has used half of the log that it may hold, and when it has lost its hold. Loop thread. */
public final class CursorLagLog {
    public static final int WARNING_PERCENT = 50;

    private static final System.Logger LOG = new CarrierSafeLogger(CursorLagLog.class.getName());

    /** The percentage of the last line about each cursor that still lags. */
    private final Map<String, Integer> logged = new HashMap<>();

    private long measuredIndex;

    /** Once a turn. @param groupId 0 on a node */
    void update(FeedState state, int groupId) {
        if (state.measuredIndex() == measuredIndex) {
            return;
        }
        measuredIndex = state.measuredIndex();
        Map<String, Integer> percents = state.lagPercents();
        // A cursor that stays near the threshold is not logged again and again.
        logged.keySet().removeIf(cursor -> percents.getOrDefault(cursor, 0) < WARNING_PERCENT / 2);
        percents.forEach((cursor, percent) -> {
            int last = logged.getOrDefault(cursor, 0);
            if (percent >= (last == 0 ? WARNING_PERCENT : 100) && last < 100) {
                logged.put(cursor, percent);
                String line = describe(cursor, percent, groupId == 0 ? "" : "NAME");
                LOG.log(
                        percent < 100 ? System.Logger.Level.WARNING : System.Logger.Level.ERROR,
                        groupId == 0 ? line : "in the group with the id " + groupId + " " + line);
            }
        });
    }

    /** Ends with the command that deletes the cursor. @param group empty on a node */
    public static String describe(String cursor, int percent, String group) {
        String state = percent < 100
                ? " has used " + percent
                        + " % of balsa.snapshots.max-cursor-lag, beyond which its reader loses commands and events:"
                        + " let it catch up"
                : " is more than balsa.snapshots.max-cursor-lag behind, so what it has not read is purged: move its"
                        + " reader across the gap";
        return "the cursor " + cursor + state + ", or run balsa cursor delete " + cursor + " --config FILE"
                + (group.isEmpty() ? "" : " --group " + group);
    }
}
