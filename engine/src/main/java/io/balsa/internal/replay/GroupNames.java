package io.balsa.internal.replay;

import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.spi.LogSource;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the group that a name means in the stored log of a catalogue. Groups that were deleted count, and names may have been reused. */
public final class GroupNames {
    private final String name;

    /** The groups that had the name, by id. */
    private final NavigableMap<Integer, Holder> holders = new TreeMap<>();

    private int lastSeenId;
    private long lastTimeMs;

    /** @param sinceMs the earliest cluster time at which it is known to have been created */
    private record Holder(Catalogue.Entry group, long sinceMs) {}

    private GroupNames(String name) {
        this.name = name;
    }

    /**
     * The last group that got a name up to a time, or else the first that got it later.
     *
     * @param timeMs {@link Long#MAX_VALUE} for none
     * @return null if no group had that name
     */
    public static Catalogue.@Nullable Entry find(
            LogSource catalogueLog, String name, long timeMs, Consumer<String> warnings) throws IOException {
        GroupNames names = new GroupNames(name);
        try {
            names.readAll(catalogueLog);
        } catch (IOException damage) {
            names.read(catalogueLog, Long.MAX_VALUE);
            warnings.accept("earlier groups named " + name + " may go unnoticed: " + damage.getMessage());
        }
        if (timeMs == Long.MAX_VALUE && names.holders.size() > 1) {
            warnings.accept(names.holders.size() + " groups have had the name " + name
                    + ", and the last one is used; select another with --to-time");
        }
        Catalogue.Entry found = null;
        for (Holder holder : names.holders.values()) {
            found = found == null || holder.sinceMs <= timeMs ? holder.group : found;
        }
        return found;
    }

    /** The catalogue at the end of its log. */
    public static Catalogue newest(LogSource catalogueLog) throws IOException {
        Catalogue catalogue = new Catalogue();
        try (Replayer replayer = open(catalogueLog, catalogue, Long.MAX_VALUE)) {
            replayer.advanceTo(Long.MAX_VALUE);
        }
        return catalogue;
    }

    private static Replayer open(LogSource log, Catalogue catalogue, long fromIndex) throws IOException {
        Bounds bounds = new Bounds(fromIndex, Long.MAX_VALUE, Long.MAX_VALUE);
        return new Replayer(catalogue, Limits.NONE, new StoredInput(log, Long.MAX_VALUE), bounds, Observer.NONE);
    }

    private void readAll(LogSource log) throws IOException {
        if (log.beforeGap() instanceof LogSource earlier) {
            readAll(earlier);
        }
        read(log, 0);
    }

    private void read(LogSource log, long fromIndex) throws IOException {
        Catalogue catalogue = new Catalogue();
        try (Replayer replayer = open(log, catalogue, fromIndex)) {
            replayer.stopWhen(() -> {
                inspect(catalogue, replayer.clusterTimeMs());
                return false;
            });
            replayer.advanceTo(Long.MAX_VALUE);
        }
    }

    private void inspect(Catalogue catalogue, long timeMs) {
        if (timeMs < lastTimeMs) {
            // The cluster time was reset.
            holders.replaceAll((_, holder) -> new Holder(holder.group, Math.min(holder.sinceMs, timeMs)));
        }
        lastTimeMs = timeMs;
        for (var group = catalogue.after(lastSeenId); group != null; group = catalogue.after(lastSeenId)) {
            lastSeenId = group.spec().id();
            if (group.spec().name().equals(name)) {
                holders.put(lastSeenId, new Holder(group, timeMs));
            }
        }
    }
}
