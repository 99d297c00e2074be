package io.balsa.internal.host.restore;

import io.balsa.config.BalsaConfig;
import io.balsa.config.HostConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.host.restore.SurvivorReport.Log;
import io.balsa.internal.host.server.Shard;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.Intent;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.internal.membership.Renaming;
import io.balsa.internal.membership.StopNote;
import io.balsa.internal.membership.Survivor;
import io.balsa.internal.membership.Survivors;
import io.balsa.internal.membership.Timeline;
import io.balsa.spi.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Makes the survivors of a lost majority a cluster of their own. The catalogue and each group recover as a cluster of nodes does
 * ({@link Survivors}), each from its own most up-to-date log. Everything that is written follows from the reports, so hosts that are given the same
 * ones agree.
 */
public final class HostRecovery {
    private static final Survivor.Entry NO_ENTRY = new Survivor.Entry(0, 0);

    private final SortedMap<Integer, SurvivorReport> reports = new TreeMap<>();

    /** Of the groups of which a survivor has entries, by id. The catalogue is the last. */
    private final SortedMap<Integer, Plan> plans = new TreeMap<>();

    private final Survivors hosts;

    private record Plan(GroupSpec spec, Survivors survivors, List<Log> logs) {}

    /** @throws IllegalArgumentException if these hosts cannot continue together */
    public HostRecovery(List<SurvivorReport> all) {
        all.forEach(report -> reports.put(report.host(), report));
        String context =
                reports.values().stream().map(SurvivorReport::checksum).toList().toString();
        hosts = new Survivors(all.stream().map(SurvivorReport::catalogue).toList(), context, all.size() == 1);
        if (hosts.best().last().index() == 0) {
            throw new IllegalArgumentException("no survivor has the catalogue's log; restore a backup instead");
        }
        Map<Integer, List<Log>> logs = new TreeMap<>();
        reports.values()
                .forEach(report -> report.logs()
                        .forEach((groupId, log) -> logs.computeIfAbsent(groupId, _ -> new ArrayList<>())
                                .add(log)));
        logs.forEach((groupId, ofGroup) -> {
            GroupSpec spec = ofGroup.getFirst().spec();
            if (groupId == Catalogue.GROUP_ID) {
                plans.put(groupId, new Plan(spec, hosts, ofGroup));
            } else if (!ofGroup.stream().allMatch(Log::isEmpty)) {
                inGroup(spec, () -> plans.put(groupId, new Plan(spec, select(ofGroup, context), ofGroup)));
            }
        });
    }

    /**
     * A group may be in the middle of a move or a readmission, which must not block the recovery. It keeps every replica that the best log has not
     * removed, and a member that has not started its replica yet gets one.
     */
    private Survivors select(List<Log> logs, String context) {
        Survivor bestEnd = new Survivors(logs.stream().map(Log::end).toList()).best();
        Log best = logs.stream()
                .filter(log -> log.end().equals(bestEnd))
                .findFirst()
                .orElseThrow();
        int groupId = best.spec().id();
        List<Survivor> selected = new ArrayList<>();
        reports.forEach((host, report) -> {
            Log own = report.logs().get(groupId);
            boolean stays = own == null
                    ? best.hasMember(host) && !report.isDeleted(groupId)
                    : host == bestEnd.id()
                            || best.hasMember(host)
                            || !best.taken().contains(host);
            if (stays) {
                selected.add(survivor(host, own, generationOf(host, logs)));
            }
        });
        return new Survivors(selected, context, true);
    }

    private static int generationOf(int host, List<Log> logs) {
        return logs.stream()
                .mapToInt(log -> log.generations().getOrDefault(host, 0))
                .max()
                .orElseThrow();
    }

    private static Survivor survivor(int host, @Nullable Log log, int leastGeneration) {
        String address = GroupSpec.member(host, 0).address();
        if (log == null) {
            return new Survivor(host, address, NO_ENTRY, NO_ENTRY, 0, leastGeneration, HistoryId.UNKNOWN);
        }
        Survivor end = log.end();
        int generation = Math.max(end.generation(), leastGeneration);
        return new Survivor(host, address, end.last(), end.committed(), end.term(), generation, end.history());
    }

    /** The same on all hosts that were given the same reports, in any order. */
    public String name() {
        return hosts.name();
    }

    /** The survivors of the catalogue. */
    public Survivors hosts() {
        return hosts;
    }

    public List<Integer> hostIds() {
        return hosts.ids();
    }

    /** The names of the catalogue's groups that continue. */
    public List<String> recovered() {
        return groups(true);
    }

    /** The names of those of which no survivor has an entry. They stay in the catalogue, without a leader. */
    public List<String> lost() {
        return groups(false);
    }

    private List<String> groups(boolean hasLog) {
        Map<String, Integer> ids = new TreeMap<>();
        bestReport().groups().forEach((groupId, name) -> ids.put(name, groupId));
        unlisted().forEach(spec -> ids.put(spec.name(), spec.id()));
        return ids.entrySet().stream()
                .filter(group -> plans.containsKey(group.getValue()) == hasLog)
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    private SurvivorReport bestReport() {
        return Objects.requireNonNull(reports.get(hosts.best().id()));
    }

    /** The groups whose creation a damaged catalogue has lost. It must learn of them, or it would count them as deleted. */
    private List<GroupSpec> unlisted() {
        return plans.subMap(bestReport().nextGroupId(), Catalogue.GROUP_ID).values().stream()
                .map(this::placeOnSurvivors)
                .toList();
    }

    /** Lost founders keep the remaining places, so that added hosts take them over. */
    private GroupSpec placeOnSurvivors(Plan plan) {
        GroupSpec spec = plan.spec();
        List<Integer> survivors = plan.survivors().ids();
        Stream<Integer> lost = spec.founders().stream().filter(host -> !reports.containsKey(host));
        List<Integer> places = Stream.concat(survivors.stream(), lost)
                .limit(Math.max(survivors.size(), spec.founders().size()))
                .toList();
        return new GroupSpec(spec.id(), spec.name(), spec.type(), places);
    }

    /** By group id, the hosts whose replicas continue although the catalogue has moved them. They would otherwise be erased. */
    private SortedMap<Integer, List<Integer>> continuingSources() {
        SortedMap<Integer, List<Integer>> sources = new TreeMap<>();
        plans.forEach((groupId, plan) -> {
            List<Integer> moved = new ArrayList<>(bestReport().movedOff().getOrDefault(groupId, List.of()));
            moved.retainAll(plan.survivors().ids());
            if (!moved.isEmpty()) {
                sources.put(groupId, moved);
            }
        });
        return sources;
    }

    private byte[] catalogueCommand() {
        List<GroupSpec> unlisted = unlisted();
        return CatalogueCalls.encode(Catalogue.RECOVERED, out -> {
            out.writeInt(unlisted.size());
            for (GroupSpec spec : unlisted) {
                spec.writeTo(out);
            }
            GroupSpec.writeIds(hostIds(), out);
            GroupSpec.writeIdsByGroup(continuingSources(), out);
        });
    }

    /** @throws IllegalArgumentException if that host cannot take part; the message says why */
    public void check(StoppedHost host) {
        String cluster = host.config.cluster().name();
        SurvivorReport own = reports.get(host.id());
        if (own == null
                || !reports.values().stream()
                        .allMatch(report -> report.cluster().equals(cluster))) {
            throw new IllegalArgumentException("give the reports of all survivors of the cluster " + cluster
                    + ", that of host " + host.id() + " too, and no others");
        }
        int commandLength = catalogueCommand().length;
        if (commandLength > host.config.limits().maxCommandLength()) {
            throw new IllegalArgumentException("the list of the groups that the catalogue has lost or moved takes "
                    + commandLength + " bytes; raise balsa.limits.max-command-length to that on all survivors");
        }
        Set<Integer> missing = new TreeSet<>(own.logs().keySet());
        boolean hasChanged = false;
        for (GroupSpec spec : host.specs()) {
            missing.remove(spec.id());
            Log reported = own.logs().get(spec.id());
            hasChanged |= !host.log(spec)
                    .survivor()
                    .last()
                    .equals(reported == null ? NO_ENTRY : reported.end().last());
        }
        List<Plan> joined = plans.values().stream()
                .filter(plan -> plan.survivors().ids().contains(host.id()))
                .toList();
        if (hasChanged
                || joined.stream().anyMatch(plan -> missing.contains(plan.spec().id()))) {
            throw new IllegalArgumentException("host " + host.id()
                    + " has changed since its report was written: stop all survivors, write their reports"
                    + " again, and give the new ones to all of them");
        }
        joined.forEach(plan -> inGroup(plan.spec(), () -> plan.survivors().check(host.log(plan.spec()))));
    }

    private static void inGroup(GroupSpec spec, Runnable step) {
        try {
            step.run();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("in group " + spec.name() + ", " + e.getMessage(), e);
        }
    }

    /**
     * Recovers a host that passed {@link #check}. Returns once that is durable, and closes the journal. The catalogue comes last, so the others
     * refuse a host whose recovery was interrupted. The same call then does the rest.
     *
     * @return the new history
     */
    public Timeline writeTo(Journal underlying, StoppedHost host, EpochClock wall, Intent intent) throws IOException {
        Timeline timeline = null;
        SharedJournal.Settings settings = Shard.journalSettings(host.config.section(HostConfig.class));
        Set<Integer> present = host.firstIndexes().keySet();
        try (underlying;
                SharedJournal journal = SharedJournal.open(underlying, settings)) {
            for (Plan plan : plans.values()) {
                int groupId = plan.spec().id();
                if (plan.survivors().ids().contains(host.id())) {
                    Journal view = open(journal, groupId);
                    if (!present.contains(groupId)) {
                        plan.spec().keepIn(view);
                    }
                    if (groupId == Catalogue.GROUP_ID) {
                        ByteBuffer note = ByteBuffer.allocate(Integer.BYTES)
                                .putInt(bestReport().nextGroupId());
                        view.keepNote(Catalogue.RECOVERY_NOTE, note.array());
                    }
                    byte[] command = groupId == Catalogue.GROUP_ID ? catalogueCommand() : null;
                    OfflineLog log = OfflineLog.ofGroup(view, wall, command).intending(intent);
                    log.goOnWith(plan.survivors(), host.id(), host.initialMembers(plan.spec()));
                    timeline = log.timeline();
                } else if (present.contains(groupId) || wasMember(journal, plan, host.id())) {
                    leave(journal, plan, host.id(), intent);
                }
                OfflineSync.step(journal);
            }
            OfflineSync.await(journal);
        }
        return Objects.requireNonNull(timeline);
    }

    /** Replaces the note that keeps a host stopped. Returns once that is durable, and closes the journal. */
    public static void keep(StopNote note, Journal underlying, BalsaConfig config) {
        SharedJournal.Settings settings = Shard.journalSettings(config.section(HostConfig.class));
        try (underlying;
                SharedJournal journal = SharedJournal.open(underlying, settings)) {
            note.keepIn(journal.open(Catalogue.GROUP_ID));
            OfflineSync.await(journal);
        }
    }

    private static Journal open(SharedJournal journal, int groupId) {
        return journal.isVacant(groupId) ? journal.reopen(groupId) : journal.open(groupId);
    }

    private static boolean wasMember(SharedJournal journal, Plan plan, int host) {
        int groupId = plan.spec().id();
        return journal.isVacant(groupId)
                || (!journal.isDeleted(groupId)
                        && plan.logs().stream().anyMatch(log -> log.taken().contains(host)));
    }

    /** The group goes on without this host. A replica can return only under the name that the recovered members expect of it. */
    private static void leave(SharedJournal journal, Plan plan, int host, Intent intent) {
        int groupId = plan.spec().id();
        Journal view = open(journal, groupId);
        if (intent.isDrill()) {
            History.assign(view, plan.survivors().drillId());
        }
        plan.spec().keepIn(view);
        view.keepNote(
                OwnIncarnation.NOTE,
                Renaming.noteOf(plan.survivors().directoryOf(host, generationOf(host, plan.logs()))));
        journal.vacate(groupId, GroupSpec.LASTING_NOTES);
    }
}
