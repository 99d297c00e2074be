package io.balsa.cli.command;

import io.balsa.cli.command.RecoveryResult.Outcome;
import io.balsa.cli.console.StillBusy;
import io.balsa.config.ClusterConfig;
import io.balsa.internal.membership.Intent;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivor;
import io.balsa.internal.membership.Survivors;
import io.balsa.internal.membership.Timeline;
import io.balsa.journal.JournalDump;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code balsa recover}: the way back after a majority was lost for good. */
@Command(
        name = "recover",
        description = {
            "Makes a stopped node or host a cluster of its own, after a majority was lost for good.",
            "Without --yes it changes nothing, and shows how far the node's log reaches.",
            "Several survivors can recover together: each prints a token, and each is given all tokens",
            "with --survivors. What only the lost nodes had is lost. It refuses while the cluster still",
            "serves. Lost nodes that run again stop once the recovered cluster reaches them."
        },
        mixinStandardHelpOptions = true)
final class RecoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The node's configuration (HOCON).")
    private Path configuration = Path.of("");

    @Option(names = "--yes", description = "Copies the data directory, and then recovers.")
    private boolean isMeant;

    @Option(
            names = "--copy-to",
            paramLabel = "DIR",
            description =
                    "The folder for the copy of the data directory that --yes makes (default: the folder that holds"
                            + " the data directory).")
    private @Nullable Path copyTo;

    @Option(
            names = "--survivors",
            arity = "1..*",
            paramLabel = "TOKEN",
            description = "The tokens that this command printed on all survivors, including this one. For hosts, their"
                    + " reports.")
    private List<String> words = new ArrayList<>();

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "On a host: writes the file that --survivors takes instead of a token.")
    private @Nullable Path reportFile;

    @Option(
            names = "--salvage",
            description =
                    "On a host with a damaged journal: copies the data directory, and keeps each group's log up to its"
                            + " first lost entry.")
    private boolean salvages;

    @Option(
            names = "--standby",
            description =
                    "Promotes a standby site: makes learners the voters, unless one of the present voters answers. Not"
                            + " for hosts.")
    private boolean isStandby;

    @Option(
            names = "--drill",
            description = "Rehearses on a copy: makes a cluster that never contacts the original, and that the"
                    + " original's clients refuse.")
    private boolean isDrill;

    @Option(
            names = "--resume",
            description = "Recovers nothing, but lets a node or host start again that another's recovery has stopped.")
    private boolean resumes;

    @Option(
            names = "--force",
            description = "Does not ask the other members, and stops them even if they serve. With --drill: allows an"
                    + " address of the original. With --resume: ignores that recovery from now on.")
    private boolean isForced;

    @Option(
            names = "--json",
            description = "Prints the result as one JSON object, and everything else to standard error.")
    private boolean isJson;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    private RecoveryResult result = new RecoveryResult();

    @Override
    public Integer call() throws IOException {
        StoppedNode node = StoppedNode.of(configuration);
        boolean isHost = JournalDump.isOfHost(node.directory());
        checkOptions(isHost);
        result = new RecoveryResult();
        result.begin(node.config().cluster(), isHost);
        return isJson ? runForJson(node, isHost) : run(node, isHost);
    }

    private int runForJson(StoppedNode node, boolean isHost) throws IOException {
        CommandLine command = spec.commandLine();
        PrintWriter out = command.getOut();
        command.setOut(command.getErr());
        try {
            int exitCode = run(node, isHost);
            out.println(result.toJson());
            out.flush();
            return exitCode;
        } finally {
            command.setOut(out);
        }
    }

    private void checkOptions(boolean isHost) {
        if (resumes && (isStandby || isDrill || salvages || reportFile != null || copyTo != null || !words.isEmpty())) {
            throw new UserError("--resume is a step of its own, and takes only --yes and --force");
        }
        if (isStandby && isHost) {
            throw new UserError(
                    "hosts have no standby site, because a host that is a learner votes in its groups, and lacks the"
                            + " others; see \"Hosts\" in docs/standby.md");
        }
        if (reportFile != null && (!isHost || isMeant || !words.isEmpty())) {
            throw new UserError("--report is for a host, and a step of its own: leave out --yes and --survivors");
        }
        if (salvages && (!isHost || isMeant || !words.isEmpty() || reportFile != null)) {
            throw new UserError(
                    "--salvage is for a host, and a step of its own: leave out --yes, --report and --survivors");
        }
        if (reportFile != null) {
            Given.warnOfNoEffect(spec, "with --report; give it to the step with --yes", "--copy-to");
        }
        boolean prepares = reportFile != null || salvages;
        if (prepares) {
            Given.warnOfNoEffect(
                    spec, "with --report or --salvage; give it to the step with --yes", "--drill", "--force");
        }
        if (prepares || resumes || isDrill || isForced) {
            TlsOptions.warnOfNoEffect(spec, "here, because no other member is asked");
        }
    }

    private int run(StoppedNode node, boolean isHost) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        try {
            if (resumes) {
                result.outcome(
                        new Resumption(node, isHost).run(isMeant, isForced, out) ? Outcome.RESUMED : Outcome.UNCHANGED);
                return ExitCode.OK;
            }
            if (isHost) {
                return recoverHost(node);
            }
            if (!isWhole(node, out)) {
                result.outcome(Outcome.DAMAGED);
                return ExitCode.SOFTWARE;
            }
            if (isStandby) {
                promote(node, out);
            } else if (!words.isEmpty()) {
                recoverTogether(node, named(node), logOf(node), out);
            } else {
                recoverAlone(node, out);
            }
            return ExitCode.OK;
        } catch (JournalException | UncheckedIOException | IllegalArgumentException e) {
            throw new UserError(e.getMessage(), e);
        } catch (FileSystemException e) {
            throw new IOException(FileErrors.describe(e), e);
        } finally {
            out.flush();
        }
    }

    private int recoverHost(StoppedNode node) throws IOException {
        if (salvages) {
            SurvivingHost.salvage(node, copyTo, spec.commandLine(), result);
            return ExitCode.OK;
        }
        SurvivingHost host = SurvivingHost.read(node, spec.commandLine(), result);
        if (host == null) {
            result.outcome(Outcome.DAMAGED);
            return ExitCode.SOFTWARE;
        }
        if (reportFile != null) {
            host.writeReport(reportFile);
        } else {
            host.recover(
                    words.stream().map(Path::of).toList(), isMeant, copyTo, (log, hosts) -> intentOf(node, log, hosts));
        }
        return ExitCode.OK;
    }

    /** Before anything is changed. */
    private Intent intentOf(StoppedNode node, SurvivingLog log, Survivors survivors) {
        PrintWriter out = spec.commandLine().getOut();
        FormerCluster former = new FormerCluster(node.config(), log, survivors, text -> result.warn(out, text));
        if (isDrill) {
            return former.ofDrill(isForced);
        }
        if (isForced) {
            return Intent.REPLACE;
        }
        try (StillBusy busy = busy("asking the other members")) {
            // A promotion has asked the voters already, but a learner that is left out may have become one since.
            return former.ask(tls, isStandby ? new Promotion(node.config(), log).voters() : List.of());
        }
    }

    private boolean isWhole(StoppedNode node, PrintWriter out) {
        try (StillBusy busy = busy("reading the journal")) {
            return JournalDump.summarize(node.directory(), out, null);
        }
    }

    private SurvivingLog logOf(StoppedNode node) throws IOException {
        try (StillBusy busy = busy("reading the journal")) {
            SurvivingLog log = node.log();
            result.log(log.survivor(), node.config().cluster().name());
            return log;
        }
    }

    private StillBusy busy(String what) {
        return new StillBusy(spec.commandLine().getErr(), what);
    }

    private void recoverAlone(StoppedNode node, PrintWriter out) throws IOException {
        SurvivingLog log = logOf(node);
        if (isMeant) {
            recover(node, intentOf(node, log, new Survivors(List.of(log.survivor()))), out);
        } else {
            out.println("as one of several survivors it is "
                    + log.survivor().word(node.config().cluster().name()));
            out.println("nothing was changed; --yes makes this node a cluster of its own, and with --survivors one"
                    + " of several");
        }
        // Not an error, because a learner may be the only survivor.
        if (!isDrill && !new Promotion(node.config(), log).isVoter()) {
            result.warn(
                    out,
                    "node " + log.survivor().id() + " is not a voter, and other nodes may have more log. To"
                            + " promote a standby site, run this with --standby before"
                            + " you start the node; see docs/standby.md");
        }
    }

    private void recover(StoppedNode node, Intent intent, PrintWriter out) throws IOException {
        int id = node.config().cluster().nodeId();
        RecoveryCopy copy = new RecoveryCopy(node.directory(), copyTo, "");
        try (StillBusy busy = busy("copying " + node.directory())) {
            copy.make();
        }
        try (StillBusy busy = busy("opening the journal");
                Journal journal = node.open()) {
            OfflineLog offline = new OfflineLog(journal).intending(intent);
            long index = offline.goOnAlone(id, node.config().cluster().initialMembers());
            out.println("node " + id + " is a cluster of its own from index " + index
                    + " on; everything in its log counts as committed");
            result.history(out, offline.timeline());
            out.println("a copy of its previous data is in " + copy.path());
        }
        result.changed(Outcome.RECOVERED, copy);
    }

    private void promote(StoppedNode node, PrintWriter out) throws IOException {
        SurvivingLog log = logOf(node);
        Survivors survivors = words.isEmpty() ? new Survivors(List.of(log.survivor())) : named(node);
        Promotion promotion = new Promotion(node.config(), log);
        promotion.requireLearner();
        List<Integer> others = promotion.learnersExcept(survivors.ids());
        result.otherLearners(others);
        boolean needsTokens = words.isEmpty() && (promotion.isNew() || !others.isEmpty());
        if (isMeant || !needsTokens) {
            promotion.requireCaughtUp(survivors.best());
        }
        if (needsTokens && isMeant) {
            throw new UserError("the learners " + others
                    + " may have more log: run this without --yes on each, and give the tokens of all that are"
                    + " left to --survivors");
        }
        if (!isForced && !isDrill) {
            try (StillBusy busy = busy("asking the voters")) {
                promotion.requireSilentVoters(tls, survivors.ids());
            }
        }
        if (words.isEmpty() && !isMeant) {
            out.println("the token of this learner is "
                    + log.survivor().word(node.config().cluster().name()));
        }
        if (needsTokens) {
            out.println("nothing was changed; give --survivors this token, and those of the "
                    + (promotion.isNew()
                            ? "other learners, because this one has never caught up"
                            : "learners " + others));
            return;
        }
        if (!others.isEmpty()) {
            out.println("the learners " + others + " are left out, and cease to be members");
        }
        printLastTime(survivors, log, out);
        recoverTogether(node, survivors, log, out);
    }

    private void printLastTime(Survivors survivors, SurvivingLog log, PrintWriter out) {
        long timeMs = log.lastTimeMs();
        if (survivors.best().last().equals(log.survivor().last()) && timeMs > 0) {
            out.println("the last entry has the cluster time " + Instant.ofEpochMilli(timeMs));
            result.chosenTime(Instant.ofEpochMilli(timeMs));
        }
    }

    private Survivors named(StoppedNode node) {
        String cluster = node.config().cluster().name();
        return new Survivors(
                words.stream().map(word -> Survivor.parse(word, cluster)).toList());
    }

    private void recoverTogether(StoppedNode node, Survivors survivors, SurvivingLog log, PrintWriter out)
            throws IOException {
        ClusterConfig cluster = node.config().cluster();
        survivors.check(log);
        tellLosses(survivors, log.survivor(), out);
        if (!isMeant) {
            out.println("nothing was changed; add --yes to recover");
            return;
        }
        Intent intent = intentOf(node, log, survivors);
        // A copy of this name is of an attempt with the same words, and so of the same log.
        RecoveryCopy copy = new RecoveryCopy(node.directory(), copyTo, "-" + survivors.name());
        if (!Files.exists(copy.path())) {
            try (StillBusy busy = busy("copying " + node.directory())) {
                copy.make();
            }
        }
        Timeline history;
        try (StillBusy busy = busy("opening the journal");
                Journal journal = node.open()) {
            OfflineLog offline = new OfflineLog(journal).intending(intent);
            offline.goOnWith(survivors, cluster.nodeId(), cluster.initialMembers());
            history = offline.timeline();
        }
        out.println("node " + cluster.nodeId() + " is ready for recovery " + survivors.name()
                + "; start the survivors once each of them has reported the same recovery");
        result.history(out, history);
        out.println("a copy of its previous data is in " + copy.path());
        result.changed(Outcome.RECOVERED, copy);
    }

    private void tellLosses(Survivors survivors, Survivor own, PrintWriter out) {
        result.chosen(survivors);
        result.recovery(survivors.name());
        Survivor best = survivors.best();
        out.println("the nodes " + survivors.ids() + " continue with the log of node " + best.id() + ", up to index "
                + best.last().index() + " of term " + best.last().term() + "; everything in it counts as committed");
        out.println("entries that only the lost nodes had are lost, also if they were acknowledged");
        if (own.last().term() < best.last().term()) {
            out.println("entries of node " + own.id() + " that differ from that log are lost too");
        }
        Timeline chosen = Timeline.of(best.history(), best.last().term());
        if (own.last().term() > 0
                && Timeline.of(own.history(), own.last().term()).compare(chosen) == Timeline.Order.OLDER) {
            result.warn(
                    out,
                    "node " + best.id() + " has run since an earlier recovery, so its log is chosen even if"
                            + " it is shorter. If that recovery was a mistake, put its"
                            + " before-recovery copy back, or leave it out");
        }
    }
}
