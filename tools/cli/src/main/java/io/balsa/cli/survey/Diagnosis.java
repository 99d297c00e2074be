package io.balsa.cli.survey;

import io.balsa.internal.membership.Timeline;
import io.balsa.internal.runtime.StatusValues;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.journal.errors.DiskShortage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts together what members say of themselves and of each other. */
final class Diagnosis {
    private static final long MIB = 1L << 20;
    static final String LOOK_THERE =
            "check that it is running, read the end of its log, and run balsa doctor on its machine";
    static final String IS_DOWN = "it is down; read the end of its log, and run balsa doctor on its machine";
    /** The least time between two looks. */
    static final long PAUSE_MS = 500;

    /** Of a member that works, followed by the cause. */
    static final String REFUSED = "cannot be asked: ";

    private static final String LOST_DATA = ": see \"Lost data\" in docs/recovery.md";

    private final List<Place> members;
    private final Map<Integer, NodeInfo> before;
    private final Map<Integer, NodeInfo> answers;
    private final long pauseMs;
    private final @Nullable NodeInfo leader;
    private final long committedBefore;
    private final Function<Place, String> ends;

    Diagnosis(
            List<Place> members,
            Map<Integer, NodeInfo> before,
            Map<Integer, NodeInfo> answers,
            Function<Place, String> ends) {
        this(members, before, answers, ends, PAUSE_MS);
    }

    /**
     * @param before  answers by id from an earlier look, or the same as {@code answers}
     * @param answers by id, of those that answered
     * @param ends    why a member that does not answer may have ended, empty when nobody knows
     * @param pauseMs between the two looks; several heartbeats long
     */
    Diagnosis(
            List<Place> members,
            Map<Integer, NodeInfo> before,
            Map<Integer, NodeInfo> answers,
            Function<Place, String> ends,
            long pauseMs) {
        this.before = before;
        this.pauseMs = pauseMs;
        this.ends = ends;
        this.members = members;
        this.answers = answers;
        this.leader = leaderOf(answers);
        NodeInfo earlier = leaderOf(before);
        this.committedBefore = earlier == null ? 0 : earlier.commitIndex();
    }

    static @Nullable NodeInfo leaderOf(Map<Integer, NodeInfo> answers) {
        return answers.values().stream()
                .filter(NodeInfo::isLeader)
                .max(Comparator.comparingLong(NodeInfo::term))
                .orElse(null);
    }

    @Nullable
    NodeInfo leader() {
        return leader;
    }

    /** Whether any member lacks something that the leader has. It may have it a moment later, so another look decides. */
    boolean hasLag() {
        return members.stream()
                .anyMatch(member -> seenByLeader(member.id(), "lag") != 0 || isApplying(answers.get(member.id())));
    }

    /** Whether a member does not answer although others still count on it. It may just have ended, so another look decides. */
    boolean hasSuspect() {
        return members.stream()
                .map(Place::id)
                .anyMatch(id -> !answers.containsKey(id) && (isHeard(id) || followers(id) > 0));
    }

    private boolean isApplying(@Nullable NodeInfo member) {
        return leader != null && member != null && member.appliedIndex() < leader.commitIndex();
    }

    ClusterReport report() {
        List<MemberReport> reports = members.stream().map(this::report).toList();
        long unwell = reports.stream().filter(member -> !member.isWell()).count();
        long term = answers.values().stream().mapToLong(NodeInfo::term).max().orElse(0);
        if (leader == null) {
            int followed = followed();
            String summary = followed == 0
                    ? withoutLeader()
                    : "node " + followed + " leads in term " + term
                            + ", as the others say, and does not answer clients; " + unwell + " of " + members.size()
                            + " members need attention";
            return reportOf(false, followed, term, summary, reports);
        }
        int id = (int) leader.number("node_id");
        String others =
                unwell == 0 ? "all members are healthy" : unwell + " of " + members.size() + " members need attention";
        String writes = leader.text("read_only").equals("yes") ? "commands are refused because disks are full, " : "";
        String summary = "node " + id + " leads in term " + leader.term() + ", " + writes + others;
        return reportOf(unwell == 0, id, leader.term(), summary, reports);
    }

    private ClusterReport reportOf(
            boolean isWell, int leaderId, long term, String summary, List<MemberReport> reports) {
        long commit =
                answers.values().stream().mapToLong(NodeInfo::commitIndex).max().orElse(0);
        return new ClusterReport(
                isWell,
                leaderId,
                term,
                commit,
                summary,
                reports,
                tls(),
                storage(),
                releases(),
                LoadReport.of(answers.values().stream()),
                learners(),
                List.of());
    }

    /** Id of a leader that works and does not answer this question; 0 for none. A majority has to name it, itself included. */
    private int followed() {
        return members.stream()
                .filter(member -> !answers.containsKey(member.id()))
                .filter(member -> followers(member.id()) >= voters().size() / 2)
                .filter(member -> isRunning(ends.apply(member)) || isHeardByFollower(member.id()))
                .mapToInt(Place::id)
                .findFirst()
                .orElse(0);
    }

    /** Whether this reason for a missing answer shows that the member runs. */
    static boolean isRunning(String end) {
        return end.startsWith(REFUSED);
    }

    private List<TlsReport> tls() {
        return answers.values().stream()
                .map(TlsReport::of)
                .sorted(Comparator.comparingInt(TlsReport::id))
                .toList();
    }

    private List<LearnerReport> learners() {
        List<Place> voters = voters();
        return members.stream()
                .filter(member -> !voters.contains(member))
                .map(member -> LearnerReport.of(member.id(), answers.get(member.id())))
                .toList();
    }

    private List<ReleaseReport> releases() {
        return ReleaseReport.of(answers.values().stream());
    }

    private List<StorageReport> storage() {
        return answers.values().stream()
                .map(StorageReport::of)
                .sorted(Comparator.comparingInt(StorageReport::id))
                .toList();
    }

    private boolean isHeardByFollower(int id) {
        return answers.values().stream().anyMatch(own -> own.leaderId() == id && heardBetweenLooks(own, id));
    }

    /**
     * Whether a member that did not answer the first look has been heard since. {@code answers=yes} alone proves nothing: it
     * stays for several election timeouts after a member has died.
     */
    private boolean heardBetweenLooks(NodeInfo witness, int id) {
        Map<String, String> seen = seen(witness, id);
        long silentMs = Long.parseLong(seen.getOrDefault("silent_ms", "-1"));
        // The last frames of a dead member may have arrived a little after the first look.
        return !before.containsKey(id) && silentMs >= 0 && silentMs < pauseMs * 4 / 5;
    }

    private long followers(int id) {
        return answersOfVoters().filter(own -> own.leaderId() == id).count();
    }

    /** Learners are in no majority. */
    private List<Place> voters() {
        List<String> learners = answers.values().stream()
                .max(Comparator.comparingLong(NodeInfo::lastIndex))
                .map(newest -> List.of(newest.text("learners").split(",")))
                .orElse(List.of());
        return members.stream()
                .filter(member -> !learners.contains(Integer.toString(member.id())) && !isNewLearner(member.id()))
                .toList();
    }

    /** One that is not in the log of any node that answers. */
    private boolean isNewLearner(int id) {
        NodeInfo own = answers.get(id);
        return own != null
                && LearnerReport.isIn(own)
                && answers.values().stream()
                        .flatMap(info -> Place.of(info, Map.of()).stream())
                        .noneMatch(named -> named.id() == id);
    }

    private Stream<NodeInfo> answersOfVoters() {
        return voters().stream().flatMap(voter -> Stream.ofNullable(answers.get(voter.id())));
    }

    private String withoutLeader() {
        int voters = voters().size();
        int needed = voters / 2 + 1;
        if (answers.values().stream().anyMatch(own -> !strangersTo(own).isEmpty())) {
            return "there is no leader: members have data of different clusters, bootstraps or backups";
        }
        long answering = answersOfVoters().count();
        long takingPart = answersOfVoters().filter(own -> !isRefused(own)).count();
        String ofAll = " of " + voters + (voters == members.size() ? " members" : " voters");
        if (answering >= needed && takingPart < needed) {
            return "there is no leader: " + takingPart + ofAll + " participate, " + needed + " are needed";
        }
        if (answering >= needed
                && answersOfVoters().anyMatch(own -> !awaitingFounders(own).isEmpty())) {
            return "there is no leader: a new cluster begins only when all its voters have answered each other";
        }
        if (answering >= needed && answersOfVoters().map(StorageReport::of).anyMatch(StorageReport::lacksEntries)) {
            return "there is no leader: members have damaged journals, and their logs say which entries they lack";
        }
        return answering < needed
                ? "there is no leader: " + answering + ofAll + " answer, " + needed + " are needed"
                : "there is no leader, although " + answering + ofAll
                        + " answer: an election is in progress, or they cannot reach each other";
    }

    private MemberReport report(Place member) {
        NodeInfo own = answers.get(member.id());
        String note = own == null
                ? silent(member)
                : Stream.of(
                                StorageReport.of(own).note(),
                                note(member, own),
                                awaitingFounders(own),
                                holdingUpgrade(own),
                                fullRedisPort(own),
                                fullDisk(own),
                                StorageReport.slowDisk(own),
                                StorageReport.missingEvents(own),
                                holdingCursor(own),
                                StorageReport.laggingCursors(own),
                                StorageReport.heldLog(member.id(), answers.values().stream()),
                                ClockNotes.of(own),
                                ReleaseReport.problemOf(own),
                                DivergenceNotes.of(own))
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; "));
        return new MemberReport(
                member.id(),
                member.address(),
                Stream.concat(Stream.ofNullable(own), answers.values().stream())
                        .map(member::clients)
                        .filter(clients -> !clients.isEmpty())
                        .findFirst()
                        .orElse(""),
                own == null ? "unknown" : own.text("role"),
                own == null ? -1 : own.term(),
                own == null ? -1 : own.appliedIndex(),
                lagOf(member.id(), own),
                seenByLeader(member.id(), "silent_ms"),
                note.isEmpty(),
                note);
    }

    static String awaitingFounders(NodeInfo own) {
        String founders = own.text(StatusFrames.AWAITS_FOUNDERS);
        return founders.isEmpty()
                ? ""
                : "it has no data, and waits for " + (founders.contains(",") ? "members " : "member ") + founders
                        + " before it begins a new cluster";
    }

    /** Of a member that lost its data the leader knows what it had. */
    private long lagOf(int id, @Nullable NodeInfo own) {
        return leader != null && own != null && isRefused(own)
                ? Math.max(0, leader.lastIndex() - own.lastIndex())
                : seenByLeader(id, "lag");
    }

    /** The members that a node does not listen to because their data is of another cluster, or has another history. */
    private List<Integer> strangersTo(NodeInfo own) {
        return members.stream()
                .map(Place::id)
                .filter(id -> refusalBy(own, id).equals("other_cluster"))
                .toList();
    }

    private static boolean isRefused(NodeInfo own) {
        String refused = own.text("refused_by_members");
        return !refused.isEmpty() && !refused.equals("no");
    }

    private String silent(Place member) {
        String end = ends.apply(member);
        if (leader != null && heardBetweenLooks(leader, member.id())) {
            return "is connected to the leader, but does not answer clients: " + whyNotClients(member, end);
        }
        if (leader == null && isHeardByFollower(member.id())) {
            return "is connected to its followers, but does not answer clients: " + whyNotClients(member, end);
        }
        return isRunning(end) ? end : "does not answer: " + (end.isEmpty() ? LOOK_THERE : end);
    }

    private static String whyNotClients(Place member, String end) {
        return isRunning(end)
                ? end
                : "check that UDP gets through to " + RaftPorts.textOf(member.raftPort()) + " and back";
    }

    private static String fullRedisPort(NodeInfo own) {
        return own.text("redis_full").equals("yes") ? "has as many clients as balsa.server.max-connections allows" : "";
    }

    private static String refusalBy(NodeInfo node, int id) {
        return node.text("member" + id + "_refused");
    }

    /** A recovery renames the data directories of its survivors, so one that was skipped looks replaced. */
    private boolean hasMissedRecovery(int id, NodeInfo own) {
        return own.term() > 0
                && answers.values().stream()
                        .anyMatch(other -> refusalBy(other, id).equals("other_data")
                                && Histories.timelineOf(own).compare(Histories.timelineOf(other))
                                        == Timeline.Order.OLDER);
    }

    private String note(Place member, NodeInfo own) {
        if (hasMissedRecovery(member.id(), own)) {
            return "is rejected by the cluster: its data is from before a recovery. If balsa recover was skipped on it,"
                    + " stop it and run the same command there; see docs/recovery.md";
        }
        if (isRefused(own)) {
            return refusal(own.text("refused_by_members"));
        }
        if (leader == null && own.leaderId() == 0 && !strangersTo(own).isEmpty()) {
            return "has other data than members " + strangersTo(own) + "; see its log for what to do";
        }
        if (leader == null) {
            return own.leaderId() != 0 && own.leaderId() == followed() ? "" : "waits for a leader";
        }
        if (own == leader) {
            return "";
        }
        if (strangersTo(leader).contains(member.id())) {
            return "is rejected by the cluster: its data is of another cluster, bootstrap or backup than the leader's;"
                    + " see its log for what to do";
        }
        if (!isHeard(member.id())) {
            String why = refusalBy(leader, member.id());
            return why.isEmpty()
                    ? "is running, but the leader cannot reach it: check that UDP gets through in both directions"
                    : refusal(why);
        }
        return lateness(member.id(), own, leader);
    }

    static String fullDisk(NodeInfo own) {
        if (own.text("disk_full").equals("yes")) {
            return "its disk is full" + (own.text("read_only").equals("yes") ? ", and the cluster is read-only" : "")
                    + ": " + remedy(own.text("disk_full_cause")) + ", and it recovers without a restart";
        }
        return hasFullDisk(own)
                ? "its disk has " + own.number("disk_free") / MIB
                        + " MiB left, less than balsa.snapshots.min-free-space: make room there"
                : "";
    }

    private static String remedy(String cause) {
        return switch (cause) {
            case "inodes" -> DiskShortage.INODES.advice();
            case "quota" -> DiskShortage.QUOTA.advice();
            default -> "make room there";
        };
    }

    /** As a cursor, an upgrade that stops snapshots is a problem only while the disk is short of room. */
    static String holdingUpgrade(NodeInfo own) {
        return fullDisk(own).isEmpty() ? "" : UpgradeNotes.ofDeferredSnapshots(own);
    }

    /** A cursor is a problem only while the disk is short of room. */
    static String holdingCursor(NodeInfo own) {
        String cursor = own.text("holding_cursor");
        return cursor.isEmpty() || fullDisk(own).isEmpty()
                ? ""
                : StatusValues.describeCursor(cursor, own.number("cursor_held_entries"));
    }

    /** How little room a member had that has ended since. */
    static String lastShortage(NodeInfo last) {
        return hasFullDisk(last)
                ? "its disk had " + last.number("disk_free") / MIB + " MiB left when it last answered"
                : "";
    }

    private static boolean hasFullDisk(NodeInfo info) {
        return info.number("disk_free") < info.number("disk_free_limit");
    }

    private static String refusal(String why) {
        return switch (why) {
            case "older_data" -> "is rejected by the cluster: its data directory is an older copy" + LOST_DATA;
            case "other_data" -> "is rejected by the cluster: its data directory was replaced" + LOST_DATA;
            case "twice" ->
                "is rejected by the cluster: another process runs, or ran, from a copy of its data directory";
            case "no_member" ->
                "is rejected by the cluster: it is not a member; balsa member add adds it, under a new id if it was"
                        + " removed";
            default -> "is rejected by the cluster: the others belong to another cluster";
        };
    }

    /** Why a member lacks what was committed some time ago; empty when it does not. */
    private String lateness(int id, NodeInfo own, NodeInfo of) {
        long known = seenByLeader(id, "lag");
        // A new leader does not know it of a member that gets a snapshot.
        long lag = known < 0 ? Math.max(0, of.lastIndex() - own.lastIndex()) : known;
        long has = of.lastIndex() - lag;
        if (has < committedBefore) {
            if (own.text("disk_full").equals("yes")) {
                return "lacks " + lag + " entries";
            }
            String what = "lacks " + lag + " entries: ";
            if (DivergenceNotes.awaitsWitness(id, of)) {
                return what + "it waits for a witness of the leader's snapshot";
            }
            if (has + 1 < of.number("first_index")) {
                return what + "it is receiving a snapshot, because the leader's log begins later";
            }
            return own.lastIndex() > own.number("durable_index") + lag / 2
                    ? what + "its disk is slow"
                    : what + "it is catching up";
        }
        return own.appliedIndex() < committedBefore && StorageReport.of(own).missingStateIndex() == 0
                ? "is applying its log: " + own.appliedIndex() + " of " + of.commitIndex() + " entries are done"
                : "";
    }

    private boolean isHeard(int id) {
        return seen(id).getOrDefault("answers", "no").equals("yes");
    }

    private long seenByLeader(int id, String number) {
        return Long.parseLong(seen(id).getOrDefault(number, "-1"));
    }

    /** What the leader says of a member: {@code answers=yes,silent_ms=12,lag=0}. */
    private Map<String, String> seen(int id) {
        return leader == null ? Map.of() : seen(leader, id);
    }

    private static Map<String, String> seen(NodeInfo witness, int id) {
        Map<String, String> values = new HashMap<>();
        for (String pair : witness.text("member" + id).split(",")) {
            String[] parts = pair.split("=", 2);
            values.put(parts[0], parts[parts.length - 1]);
        }
        return values;
    }
}
