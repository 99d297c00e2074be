package io.balsa.cli.command;

import io.balsa.cli.console.Table;
import io.balsa.cli.survey.ClusterReport;
import io.balsa.cli.survey.HostsStatus;
import io.balsa.cli.survey.MemberReport;
import io.balsa.cli.survey.Survey;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code balsa top}: the members of a cluster at work. */
@Command(
        name = "top",
        description = "Shows the status and throughput of a cluster's members, and refreshes them until Ctrl-C.",
        mixinStandardHelpOptions = true)
final class TopCommand implements Callable<Integer> {
    private static final String HOME_AND_CLEAR = "\u001b[H\u001b[2J";

    @Mixin
    private SurveyOptions options = new SurveyOptions();

    @Option(
            names = "--interval",
            paramLabel = "SECONDS",
            defaultValue = "1",
            description = "Time between two refreshes (default: ${DEFAULT-VALUE}).")
    private int intervalSeconds = 1;

    @Option(
            names = "--count",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of refreshes; 0 for no limit (default: ${DEFAULT-VALUE}).")
    private int count;

    private final Rates rates = new Rates();

    @Override
    public Integer call() throws ClusterConnection.Failure {
        Given.requirePositive("--interval", intervalSeconds);
        Given.requireWithin("--count", count, 0, Integer.MAX_VALUE);
        try (SurveyOptions links = options;
                ClusterConnection hosts = links.connectToHosts()) {
            if (hosts != null) {
                return repeat(shown -> showHosts(hosts, shown == 0));
            }
            Survey survey = options.survey();
            return repeat(shown -> showNodes(survey));
        }
    }

    /** @param show gets the number of pictures so far, and returns whether all is well */
    private int repeat(IntPredicate show) {
        boolean isWell = false;
        for (int shown = 0; count == 0 || shown < count; shown++) {
            if (shown > 0) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(intervalSeconds));
            }
            isWell = show.test(shown);
        }
        return isWell ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private boolean showNodes(Survey survey) {
        ClusterReport report = options.take(survey);
        if (report == null) {
            clear();
            options.explainSilence(survey);
            return false;
        }
        rates.note(report, System.nanoTime());
        print(options.isJson() ? json(report) : picture(table(report)));
        return report.isWell();
    }

    private boolean showHosts(ClusterConnection hosts, boolean isFirst) {
        HostsStatus status = options.take(hosts, isFirst);
        if (status == null) {
            clear();
            options.explainSilence(hosts);
            return false;
        }
        Map<Integer, Long> commands = new HashMap<>();
        status.hosts().stream()
                .filter(HostsStatus.Host::answers)
                .forEach(host -> commands.put(host.id(), host.commands()));
        rates.note(commands, System.nanoTime());
        print(options.isJson() ? json(status) : picture(HostTables.top(status, host -> rates.of(host.id()))));
        return status.isWell();
    }

    /** The last picture must not stay on the screen as if it were still true. */
    private void clear() {
        print(isTerminal() && !options.isJson() ? HOME_AND_CLEAR : "");
    }

    private void print(String text) {
        PrintWriter out = options.spec().commandLine().getOut();
        out.print(text);
        out.flush();
    }

    private static boolean isTerminal() {
        return System.console() != null && System.console().isTerminal();
    }

    private static String picture(String text) {
        return isTerminal() ? HOME_AND_CLEAR + text : text + "\n";
    }

    private String json(HostsStatus status) {
        JsonMapper mapper = new JsonMapper();
        ObjectNode all = mapper.valueToTree(status);
        all.withArray("hosts")
                .forEach(host -> ((ObjectNode) host)
                        .put("commandsPerSecond", rates.of(host.get("id").asInt())));
        return mapper.writeValueAsString(all) + "\n";
    }

    /** The report as {@code status} has it, and how fast each member works. */
    private String json(ClusterReport report) {
        JsonMapper mapper = new JsonMapper();
        ObjectNode all = mapper.valueToTree(report);
        ArrayNode members = all.withArray("members");
        for (int i = 0; i < members.size(); i++) {
            ((ObjectNode) members.get(i))
                    .put("entriesPerSecond", rates.of(report.members().get(i)));
        }
        return mapper.writeValueAsString(all) + "\n";
    }

    private String table(ClusterReport report) {
        Table table = new Table("id", "role", "entries/s", "lag", "heard", "note");
        for (MemberReport member : report.members()) {
            long rate = rates.of(member);
            table.row(
                    member.id(),
                    report.roleOf(member),
                    rate == Rates.UNKNOWN ? "-" : String.format(Locale.ROOT, "%,d", rate),
                    member.lag() < 0 ? "-" : member.lag(),
                    member.id() == report.leader() ? "-" : StatusCommand.heard(member.silentMs()),
                    member.isWell() ? "ok" : member.note());
        }
        return report.summary() + "\n\n" + table;
    }
}
