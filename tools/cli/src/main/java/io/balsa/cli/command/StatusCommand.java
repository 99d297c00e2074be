package io.balsa.cli.command;

import io.balsa.cli.console.Table;
import io.balsa.cli.survey.ClusterReport;
import io.balsa.cli.survey.HostsStatus;
import io.balsa.cli.survey.LearnerReport;
import io.balsa.cli.survey.LoadReport;
import io.balsa.cli.survey.MemberReport;
import io.balsa.cli.survey.ReleaseReport;
import io.balsa.cli.survey.StorageReport;
import io.balsa.cli.survey.Survey;
import io.balsa.cli.survey.TlsReport;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.json.JsonMapper;

/** {@code balsa status}: how every member of a cluster stands. */
@Command(
        name = "status",
        description = {
            "Shows the role, lag and health of every member of a cluster.",
            "For hosts, it counts their groups and names the unhealthy ones.",
            "Exit code 1 when anything is wrong."
        },
        mixinStandardHelpOptions = true)
final class StatusCommand implements Callable<Integer> {
    @Mixin
    private SurveyOptions options = new SurveyOptions();

    @Override
    public Integer call() throws ClusterConnection.Failure {
        try (SurveyOptions links = options;
                ClusterConnection hosts = links.connectToHosts()) {
            return hosts == null ? ofNodes() : ofHosts(hosts);
        }
    }

    private int ofHosts(ClusterConnection hosts) {
        HostsStatus status = options.take(hosts, true);
        if (status == null) {
            options.explainSilence(hosts);
            return ExitCode.SOFTWARE;
        }
        hosts.print(
                options.isJson()
                        ? new JsonMapper().writeValueAsString(status)
                        : (HostTables.status(status)
                                        + paragraph(LoadReport.lines(status.load(), "host"))
                                        + paragraph(status.histories())
                                        + releases(status.releases())
                                        + tls(status.tls()))
                                .stripTrailing());
        return status.isWell() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private int ofNodes() {
        Survey survey = options.survey();
        ClusterReport report = options.take(survey);
        if (report == null) {
            options.explainSilence(survey);
            return ExitCode.SOFTWARE;
        }
        PrintWriter out = options.spec().commandLine().getOut();
        out.print(
                options.isJson()
                        ? new JsonMapper().writeValueAsString(report) + "\n"
                        : table(report, options.hasFiles()));
        out.flush();
        return report.isWell() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /** @param hasFiles false with {@code --address}, whose table has never had the column of Redis ports */
    static String table(ClusterReport report, boolean hasFiles) {
        boolean hasRedis = hasFiles
                && report.members().stream()
                        .anyMatch(member -> !member.clients().isEmpty());
        Table table = hasRedis
                ? new Table("id", "role", "address", "clients", "applied", "lag", "heard", "note")
                : new Table("id", "role", "address", "applied", "lag", "heard", "note");
        for (MemberReport member : report.members()) {
            List<Object> cells = new ArrayList<>(List.of(member.id(), report.roleOf(member), member.address()));
            if (hasRedis) {
                cells.add(member.clients().isEmpty() ? "-" : member.clients());
            }
            cells.add(known(member.appliedIndex()));
            cells.add(known(member.lag()));
            cells.add(member.id() == report.leader() ? "-" : heard(member.silentMs()));
            cells.add(member.isWell() ? "ok" : member.note());
            table.row(cells.toArray());
        }
        return report.summary() + "\n\n" + table + paragraph(LoadReport.lines(report.load(), "node"))
                + paragraph(report.histories()) + learners(report.learners()) + releases(report.releases())
                + storage(report.storage()) + tls(report.tls());
    }

    private static String paragraph(List<String> lines) {
        return lines.isEmpty() ? "" : "\n" + String.join("\n", lines) + "\n";
    }

    private static String learners(List<LearnerReport> learners) {
        if (learners.isEmpty()) {
            return "";
        }
        Table table = new Table("learner", "last index", "a promotion would lose", "to apply before it serves");
        for (LearnerReport learner : learners) {
            table.row(learner.id(), known(learner.lastIndex()), learner.describeLoss(), learner.describeBacklog());
        }
        return "\n" + table;
    }

    private static String releases(List<ReleaseReport> members) {
        if (members.isEmpty()) {
            return "";
        }
        Table table =
                new Table("member", "release", "code version", "version", "in force", "schema", "in force", "upgrade");
        for (ReleaseReport member : members) {
            table.row(Stream.of(
                            Integer.toString(member.id()),
                            member.release(),
                            member.codeVersion(),
                            member.version(),
                            member.versionInForce(),
                            member.schema(),
                            member.schemaInForce(),
                            upgrade(member))
                    .map(cell -> cell.isEmpty() ? "-" : cell)
                    .toArray());
        }
        return "\n" + table
                + members.stream()
                        .flatMap(member -> member.notes().stream())
                        .distinct()
                        .map(note -> note + "\n")
                        .collect(Collectors.joining());
    }

    private static String upgrade(ReleaseReport member) {
        List<String> states = new ArrayList<>();
        if (member.held() > 0) {
            states.add(member.held() == 1 ? "held" : "held in " + member.held() + " groups");
        }
        if (!member.membersBehind().isEmpty()) {
            states.add("waits for " + member.membersBehind());
        }
        return String.join("; ", states);
    }

    /** Empty if no member has found damage. */
    private static String storage(List<StorageReport> members) {
        if (members.stream().noneMatch(StorageReport::foundDamage)) {
            return "";
        }
        Table table = new Table("id", "journal damage", "damaged snapshots");
        for (StorageReport member : members) {
            table.row(
                    member.id(),
                    repairs(member.journalDamaged(), member.journalRepaired()),
                    repairs(member.snapshotsDamaged(), member.snapshotsRepaired()));
        }
        return "\n" + table;
    }

    private static String repairs(long found, long repaired) {
        return found == 0 ? "none" : found + " found, " + repaired + " repaired";
    }

    /** Empty if no member uses TLS. */
    private static String tls(List<TlsReport> members) {
        if (members.stream().noneMatch(TlsReport::usesTls)) {
            return "";
        }
        Table table = new Table("id", "tls", "certificate expires", "authorities", "plain text");
        StringBuilder failures = new StringBuilder();
        for (TlsReport member : members) {
            table.row(
                    member.id(),
                    member.mode(),
                    member.certificateExpiry().isEmpty() ? "-" : member.certificateExpiry(),
                    member.authorities() == 0 ? "-" : member.authorities(),
                    member.plainText());
            if (!member.reloadFailure().isEmpty()) {
                failures.append("node %d keeps its previous security settings: %s\n"
                        .formatted(member.id(), member.reloadFailure()));
            }
        }
        return "\n" + table + failures;
    }

    private static String known(long number) {
        return number < 0 ? "-" : Long.toString(number);
    }

    /** How long ago, in a unit that is read at a glance; a dash when it is not known. */
    static String heard(long silentMs) {
        if (silentMs < 0) {
            return "-";
        }
        Duration silence = Duration.ofMillis(silentMs);
        if (silentMs < 1000) {
            return silentMs + " ms ago";
        } else if (silence.toMinutes() < 2) {
            return silence.toSeconds() + " s ago";
        }
        return silence.toHours() < 2 ? silence.toMinutes() + " min ago" : silence.toHours() + " h ago";
    }
}
