package io.balsa.cli.command;

import io.balsa.cli.client.ClientTls;
import io.balsa.cli.console.StillBusy;
import io.balsa.cli.doctor.Doctor;
import io.balsa.cli.doctor.Finding;
import io.balsa.config.BalsaConfig;
import io.balsa.spi.ClientTransport;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;

/** {@code balsa doctor}: what on this machine will hurt a node. */
@Command(
        name = "doctor",
        description = {
            "Checks this machine for problems that affect a node, and suggests fixes. Changes nothing.",
            "Exit code 1 when a line says FAIL."
        },
        mixinStandardHelpOptions = true)
final class DoctorCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The node's configuration (HOCON).")
    private Path file = Path.of("");

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "table or json (default: ${DEFAULT-VALUE}).")
    private ClusterCall.Output output = ClusterCall.Output.TABLE;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Override
    public Integer call() {
        BalsaConfig config = NodeFile.check(file, _ -> {});
        Supplier<ClientTransport> transports = transports(config);
        BalsaConfig checked = transports == null ? config : new DrillFile(config, tls).withoutOriginal();
        Doctor doctor = new Doctor(checked, connection(config), transports);
        PrintWriter out = spec.commandLine().getOut();
        List<Finding> findings = new ArrayList<>();
        try (StillBusy busy = new StillBusy(spec.commandLine().getErr(), "checking this machine")) {
            doctor.look(finding -> {
                findings.add(finding);
                if (output == ClusterCall.Output.TABLE) {
                    out.print(line(finding));
                    out.flush();
                }
            });
        }
        if (output == ClusterCall.Output.JSON) {
            out.println(new JsonMapper().writeValueAsString(findings));
            out.flush();
        }
        boolean isWell = findings.stream().noneMatch(finding -> finding.grade() == Finding.Grade.FAIL);
        return isWell ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    /** If the node's own files are unusable, that is a finding and no reason to stop. */
    private ClientTls connection(BalsaConfig config) {
        try {
            return tls.forSockets(config);
        } catch (UserError e) {
            if (tls.isGiven()) {
                throw e;
            }
            return ClientTls.OFF;
        }
    }

    /** Null if the node's own files are unusable. */
    private @Nullable Supplier<ClientTransport> transports(BalsaConfig config) {
        try {
            return tls.transport(config);
        } catch (UserError e) {
            return null;
        }
    }

    private static String line(Finding finding) {
        String line = "%-4s  %-14s  %s%n".formatted(finding.grade(), finding.what(), finding.found());
        return finding.remedy().isEmpty() ? line : line + " ".repeat(22) + "-> " + finding.remedy() + "\n";
    }
}
