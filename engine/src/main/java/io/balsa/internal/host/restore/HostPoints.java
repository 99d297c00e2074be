package io.balsa.internal.host.restore;

import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.replay.GroupNames;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.internal.restore.RestorePoint.Target;
import io.balsa.spi.LogSource;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The point of the catalogue and of each of its groups, in continuous backups or data directories of hosts. Each log comes from the source
 * that has most of it. The catalogue at its point says which groups exist, but a deleted group that is asked for by name returns.
 */
public final class HostPoints {
    private final List<LogSource> sources;
    private final Target end;
    private final RestorePoint ofCatalogue;
    private final Map<Integer, RestorePoint> ofGroups = new TreeMap<>();
    private final LogSource catalogueLog;
    private final Consumer<String> warnings;

    /** The groups of the new cluster, by id. */
    private final Map<Integer, Catalogue.Entry> groups = new TreeMap<>();

    private final List<String> incomplete = new ArrayList<>();

    /**
     * @param only the one group that the target applies to; null for all groups and the catalogue, and then it has no index
     * @param ignored names of groups whose state comes from elsewhere
     * @throws IllegalArgumentException if the sources do not have the target, or are of different clusters
     */
    public HostPoints(
            List<LogSource> sources,
            Target target,
            @Nullable String only,
            Set<String> ignored,
            Consumer<String> warnings)
            throws IOException {
        this.sources = sources;
        this.warnings = warnings;
        end = target.end();
        requireOneCluster();
        Target ofAll = only == null ? target : end;
        catalogueLog = Objects.requireNonNull(longestLog(Catalogue.GROUP_ID));
        ofCatalogue = RestorePoint.atOrBefore(catalogueLog, ofAll, Catalogue::new, warnings);
        if (ofCatalogue.beginsAfter(ofAll)) {
            throw RestorePoint.outside(catalogueLog, ofAll);
        }
        chooseGroups(only, target, ignored);
        for (Catalogue.Entry group : groups.values()) {
            String name = group.spec().name();
            LogSource log =
                    ignored.contains(name) ? null : longestLog(group.spec().id());
            if (log != null) {
                ofGroups.put(
                        group.spec().id(),
                        name.equals(only) ? exactPointOf(group, log, target) : pointOf(name, log, ofAll));
            }
        }
        if (all().allMatch(point -> point.endsBefore(ofAll))) {
            throw new IllegalArgumentException("cannot restore to " + target + ": the newest entry of any group has"
                    + " the cluster time " + Instant.ofEpochMilli(newestTimeMs())
                    + ". Choose an earlier time, or none to restore everything");
        }
        checkCompleteness(ofAll);
    }

    private void chooseGroups(@Nullable String only, Target target, Set<String> replaced) throws IOException {
        catalogue().groups().forEach(group -> groups.put(group.spec().id(), group));
        if (only != null) {
            undelete(only, target.timeMs());
        }
        for (String name : replaced) {
            if (groups.values().stream().noneMatch(group -> group.spec().name().equals(name))) {
                undelete(name, only == null ? target.timeMs() : Long.MAX_VALUE);
            }
        }
        if (only != null) {
            // Refuses an unknown name before the logs are read.
            idOf(groups.values(), only);
        }
    }

    /** Brings back the group that had a name at a time, if it was deleted since. */
    private void undelete(String name, long timeMs) throws IOException {
        Catalogue.Entry named = GroupNames.find(catalogueLog, name, timeMs, warnings);
        if (named != null && catalogue().isDeleted(named.spec().id())) {
            if (groups.values().removeIf(group -> group.spec().name().equals(name))) {
                warnings.accept(
                        "the later group named " + name + " is left out, and the one that was deleted takes its place");
            }
            groups.put(named.spec().id(), named);
        }
    }

    /** The time that a continuous backup reports leaves out deleted groups, so one of those is not restored beyond its own time. */
    private void checkCompleteness(Target target) throws IOException {
        List<String> behind = new ArrayList<>();
        if (isBehind(Catalogue.GROUP_ID, target)) {
            behind.add("the catalogue");
        }
        Catalogue newest = null;
        for (Catalogue.Entry group : List.copyOf(groups.values())) {
            int groupId = group.spec().id();
            RestorePoint point = ofGroups.get(groupId);
            if (point == null || !isBehind(groupId, target)) {
                continue;
            }
            boolean mayLackEntries = point.endsBefore(target);
            newest = newest == null && mayLackEntries ? GroupNames.newest(catalogueLog) : newest;
            if (mayLackEntries && newest != null && newest.isDeleted(groupId)) {
                incomplete.add(describeIncomplete(group, point));
                groups.remove(groupId);
                ofGroups.remove(groupId);
            } else {
                behind.add(group.spec().name());
            }
        }
        if (!behind.isEmpty()) {
            warnings.accept("the backup was not up to date for every group at " + target
                    + ", so these may lack entries before that time: " + String.join(", ", behind));
        }
    }

    private boolean isBehind(int groupId, Target target) throws IOException {
        long atMs = target.hasTime() ? completeAtMs(groupId) : -1;
        return atMs >= 0 && atMs < target.timeMs();
    }

    /** The latest {@link LogSource#completeAtMs} of a group in any source. */
    private long completeAtMs(int groupId) throws IOException {
        long atMs = -1;
        for (LogSource source : sources) {
            if (source.ofGroup(groupId) instanceof LogSource log) {
                atMs = Math.max(atMs, log.completeAtMs());
            }
        }
        return atMs;
    }

    private String describeIncomplete(Catalogue.Entry group, RestorePoint last) throws IOException {
        return "group " + group.spec().name() + " was deleted, and its copy is complete only as of "
                + Instant.ofEpochMilli(
                        Math.max(last.timeMs(), completeAtMs(group.spec().id())));
    }

    private RestorePoint exactPointOf(Catalogue.Entry group, LogSource log, Target target) throws IOException {
        RestorePoint point = pointOf(group.spec().name(), log, target);
        if (point.endsBefore(target) && catalogue().isDeleted(group.spec().id())) {
            throw new IllegalArgumentException("cannot restore to " + target + ": " + describeIncomplete(group, point)
                    + "; choose that time or an earlier one");
        }
        if (point.beginsAfter(target) || point.endsBefore(target)) {
            throw new IllegalArgumentException("group " + group.spec().name() + ": "
                    + RestorePoint.outside(log, target).getMessage());
        }
        return point;
    }

    private RestorePoint pointOf(String name, LogSource log, Target target) throws IOException {
        Consumer<String> named = warning -> warnings.accept("group " + name + ": " + warning);
        try {
            return RestorePoint.atOrBefore(log, target, named);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("group " + name + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException("group " + name + ": " + e.getMessage(), e);
        }
    }

    private void requireOneCluster() throws IOException {
        long origin = 0;
        for (LogSource source : sources) {
            LogSource log = source.ofGroup(Catalogue.GROUP_ID);
            if (log == null) {
                throw new IOException(source.name() + " lacks the catalogue of its groups");
            }
            if (sources.size() > 1) {
                long own = catalogueAt(RestorePoint.atOrBefore(log, end, Catalogue::new, warnings))
                        .origin();
                if (own != 0 && origin != 0 && own != origin) {
                    throw new IllegalArgumentException(source.name() + " is of another cluster than the paths before"
                            + " it, or from the other side of a restore; leave one out");
                }
                origin = own == 0 ? origin : own;
            }
        }
    }

    private @Nullable LogSource longestLog(int groupId) throws IOException {
        LogSource longest = null;
        for (LogSource source : sources) {
            LogSource log = source.ofGroup(groupId);
            if (log != null && (longest == null || RestorePoint.isAhead(log, longest, end))) {
                longest = log;
            }
        }
        return longest;
    }

    /** @throws IllegalArgumentException if there is no such group */
    static int idOf(Iterable<Catalogue.Entry> groups, String name) {
        for (Catalogue.Entry group : groups) {
            if (group.spec().name().equals(name)) {
                return group.spec().id();
            }
        }
        throw new IllegalArgumentException(
                "the catalogue that is restored has no group " + name + "; check the name, and that it existed then");
    }

    private static Catalogue catalogueAt(RestorePoint point) {
        return (Catalogue) point.stateMachine();
    }

    Catalogue catalogue() {
        return catalogueAt(ofCatalogue);
    }

    /** By rising id. */
    Iterable<Catalogue.Entry> groups() {
        return groups.values();
    }

    /** A sentence for each group that is left out because it was deleted, and its copy may lack entries before the target. */
    public List<String> incomplete() {
        return incomplete;
    }

    RestorePoint ofCatalogue() {
        return ofCatalogue;
    }

    Map<Integer, RestorePoint> ofGroups() {
        return ofGroups;
    }

    /** Null if no source has that group of the catalogue. */
    public @Nullable RestorePoint ofGroup(String name) {
        return ofGroups.get(idOf(groups.values(), name));
    }

    /** Of the catalogue and the groups. */
    public Stream<RestorePoint> all() {
        return Stream.concat(Stream.of(ofCatalogue), ofGroups.values().stream());
    }

    /** The cluster time of the newest entry that is kept in any group. */
    public long newestTimeMs() {
        return all().mapToLong(RestorePoint::timeMs).max().orElseThrow();
    }
}
