package io.balsa.cli.survey;

import io.balsa.api.Member;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.host.HostReport.CatalogueView;
import io.balsa.internal.host.HostReport.Groups;
import io.balsa.internal.host.HostValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster of hosts. {@code balsa status --output json} prints it.
 *
 * @param isWell whether the catalogue has a leader, and every host is well
 * @param leader the host that leads the catalogue; 0 for none
 * @param hosts by id
 * @param tls of the hosts that answer, by id
 * @param releases of the same hosts
 * @param load of the same hosts
 * @param histories sentences that describe the catalogue's history, or each of several
 */
public record HostsStatus(
        boolean isWell,
        int leader,
        int groups,
        String summary,
        List<Host> hosts,
        List<TlsReport> tls,
        List<ReleaseReport> releases,
        List<LoadReport> load,
        List<String> histories) {
    private static final Groups NONE = new Groups(0, List.of());

    /**
     * One host. Its counts are 0 if it does not answer.
     *
     * @param isWell whether it answers, hears all other hosts, and reports no problem
     * @param replacedBy its successor; 0 for none
     * @param commands appended by its leaders since it started
     */
    public record Host(
            int id,
            String address,
            boolean answers,
            boolean isWell,
            boolean isDrained,
            int replacedBy,
            int replicas,
            int leaders,
            int asleep,
            int moving,
            long commands,
            Groups leaderless,
            Groups blocked,
            Groups stopped,
            String note) {}

    /**
     * @param answers by address
     * @param refusals why the answers of others were refused, by address
     */
    static HostsStatus of(CatalogueView catalogue, Map<String, HostReport> answers, Map<String, String> refusals) {
        List<Host> hosts = catalogue.hosts().stream()
                .sorted(Comparator.comparingInt(Member::id))
                .map(member ->
                        host(member, catalogue, answers, refusals.getOrDefault(member.address(), "does not answer")))
                .toList();
        List<TlsReport> tls = answers.values().stream()
                .map(TlsReport::of)
                .distinct()
                .sorted(Comparator.comparingInt(TlsReport::id))
                .toList();
        long unwell = hosts.stream().filter(host -> !host.isWell()).count();
        String summary = count(catalogue.groups(), "group") + " on " + count(hosts.size(), "host") + ": "
                + (unwell == 0 ? "all are healthy" : count(unwell, "host") + " with problems")
                + (catalogue.leader() == 0 ? "; the catalogue has no leader" : "");
        List<NodeInfo> values = answers.values().stream()
                .map(report -> new NodeInfo(report.values()))
                .toList();
        Histories histories = new Histories(values);
        return new HostsStatus(
                unwell == 0 && catalogue.leader() != 0 && !histories.areSeveral(),
                catalogue.leader(),
                catalogue.groups(),
                histories.qualify(summary),
                hosts,
                tls,
                ReleaseReport.of(values.stream()),
                LoadReport.of(values.stream()),
                histories.lines());
    }

    /** @param ifAbsent its note if nothing is known from its address */
    private static Host host(Member member, CatalogueView catalogue, Map<String, HostReport> answers, String ifAbsent) {
        int id = member.id();
        HostReport found = answers.get(member.address());
        // A configuration file may spell the address in another way than the catalogue does.
        HostReport report = found != null && found.id() == id
                ? found
                : answers.values().stream()
                        .filter(any -> any.id() == id)
                        .findAny()
                        .orElse(null);
        List<String> notes = report != null ? problems(report) : new ArrayList<>(List.of(silence(found, ifAbsent)));
        addHeldLog(notes, id, answers);
        boolean isWell = notes.isEmpty();
        boolean isDrained = catalogue.drained().contains(id);
        int successor = catalogue.successors().getOrDefault(id, 0);
        if (successor != 0 || isDrained) {
            notes.add(successor != 0 ? "is being replaced by host " + successor : "drained");
        }
        String note = notes.isEmpty() ? "ok" : String.join("; ", notes);
        if (report == null) {
            return new Host(
                    id, member.address(), false, false, isDrained, successor, 0, 0, 0, 0, 0, NONE, NONE, NONE, note);
        }
        return new Host(
                id,
                member.address(),
                true,
                isWell,
                isDrained,
                successor,
                report.replicas(),
                report.leaders().count(),
                report.asleep(),
                report.moving().count(),
                report.commands(),
                report.leaderless(),
                report.blocked(),
                report.stopped(),
                note);
    }

    private static void addHeldLog(List<String> notes, int id, Map<String, HostReport> answers) {
        String note = StorageReport.heldLog(id, answers.values().stream().map(any -> new NodeInfo(any.values())));
        if (!note.isEmpty()) {
            notes.add(note);
        }
    }

    private static String silence(@Nullable HostReport other, String ifAbsent) {
        return other == null ? ifAbsent : "host " + other.id() + " answers at its address";
    }

    private static List<String> problems(HostReport report) {
        List<String> problems = new ArrayList<>();
        if (!report.hostsDown().isEmpty()) {
            problems.add("cannot reach host "
                    + report.hostsDown().stream().map(String::valueOf).collect(Collectors.joining(", ")));
        }
        if (report.catalogue().leader() == 0) {
            problems.add("knows no leader of the catalogue");
        }
        Groups readmitting = Groups.in(report.values(), HostValues.READMITTING);
        if (!report.values().getOrDefault("refused_by_members", "no").equals("no")) {
            problems.add("the others refuse its data; put that back, or run balsa member readmit " + report.id());
        } else if (readmitting.count() > 0) {
            problems.add("not readmitted yet to " + names(readmitting));
        }
        String failedJoin = report.values().get(HostValues.REFUSES_REPLICAS);
        if (failedJoin != null) {
            problems.add("no replicas move here until it is fixed and restarted, because " + failedJoin);
        }
        problems.addAll(StorageReport.problemsOfHost(report.values()));
        add(problems, report.leaderless(), "leaderless");
        add(problems, report.blocked(), "blocked");
        add(problems, report.stopped(), "stopped");
        adviseOnDivergence(problems, report);
        advise(problems, report, HostReport.TIME_AHEAD, "cluster time ahead, see balsa time reset --group");
        NodeInfo catalogue = new NodeInfo(report.values());
        Stream.of(
                        Diagnosis.awaitingFounders(catalogue),
                        ReleaseReport.problemOf(catalogue),
                        DivergenceNotes.of(catalogue),
                        ClockNotes.of(catalogue))
                .filter(note -> !note.isEmpty())
                .forEach(problems::add);
        return problems;
    }

    private static void adviseOnDivergence(List<String> problems, HostReport report) {
        advise(problems, report, HostReport.FENCED, "diverged, and fenced until repaired");
        advise(
                problems,
                report,
                HostReport.DISPUTED,
                "disputed, see balsa dispute resolve --group and docs/divergence.md");
        advise(
                problems,
                report,
                HostReport.AWAITING_WITNESS,
                "a member waits for a witness of this host's snapshot, start the hosts that are down or see"
                        + " docs/divergence.md");
    }

    private static void advise(List<String> problems, HostReport report, String state, String advice) {
        Groups groups = Groups.in(report.values(), state);
        if (groups.count() > 0) {
            problems.add(advice + ": " + names(groups));
        }
    }

    private static void add(List<String> problems, Groups groups, String state) {
        if (groups.count() > 0) {
            problems.add(groups.count() + " " + state);
        }
    }

    /** A line for each host and state that names the unhealthy groups, or the first of them. Empty if there are none. */
    public String unhealthyGroups() {
        StringBuilder text = new StringBuilder();
        for (Host host : hosts) {
            name(text, "leaderless", host, host.leaderless());
            name(text, "blocked", host, host.blocked());
            name(text, "stopped", host, host.stopped());
        }
        return text.toString();
    }

    private static void name(StringBuilder text, String state, Host host, Groups groups) {
        if (groups.count() > 0) {
            text.append(state + " on host " + host.id() + ": " + names(groups) + "\n");
        }
    }

    /** For example {@code a, b and 7 more}. */
    public static String names(Groups groups) {
        int more = groups.count() - groups.names().size();
        return String.join(", ", groups.names()) + (more > 0 ? " and " + more + " more" : "");
    }

    /** For example {@code 1 group} or {@code 2 groups}. */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
