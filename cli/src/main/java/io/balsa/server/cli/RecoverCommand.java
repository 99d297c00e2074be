package io.balsa.server.cli;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.config.ClusterConfig;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivor;
import io.balsa.internal.membership.Survivors;
import io.balsa.journal.JournalDump;
import io.balsa.journal.errors.FileErrors;
import io.balsa.server.console.StillBusy;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.RestoredTerms;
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
            "with --survivors. What only the lost nodes had is lost. They must never run again from",
            "their old data."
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
            description = "The folder for that copy; by default the one that holds the data directory.")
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

    @Option(names = "--force", description = "With --standby: does not check whether a voter answers.")
    private boolean isForced;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Override
    public Integer call() throws IOException {
        StoppedNode node = StoppedNode.of(configuration);
        boolean isHost = JournalDump.isOfHost(node.directory());
        checkOptions(isHost);
        return run(node, isHost);
    }

    private void checkOptions(boolean isHost) {
        if (!isStandby && (isForced || tls.isGiven())) {
            throw new UserError("--force and the TLS options need --standby");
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
    }

    private int run(StoppedNode node, boolean isHost) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        try {
            if (isHost) {
                return recoverHost(node);
            }
            if (!isWhole(node, out)) {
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
            SurvivingHost.salvage(node, copyTo, spec.commandLine());
            return ExitCode.OK;
        }
        SurvivingHost host = SurvivingHost.read(node, spec.commandLine());
        if (host == null) {
            return ExitCode.SOFTWARE;
        }
        if (reportFile != null) {
            host.writeReport(reportFile);
        } else {
            host.recover(words.stream().map(Path::of).toList(), isMeant, copyTo);
        }
        return ExitCode.OK;
    }

    private boolean isWhole(StoppedNode node, PrintWriter out) {
        try (StillBusy busy = busy("reading the journal")) {
            return JournalDump.print(node.directory(), false, out);
        }
    }

    private SurvivingLog logOf(StoppedNode node) throws IOException {
        try (StillBusy busy = busy("reading the journal")) {
            return node.log();
        }
    }

    private StillBusy busy(String what) {
        return new StillBusy(spec.commandLine().getErr(), what);
    }

    private void recoverAlone(StoppedNode node, PrintWriter out) throws IOException {
        SurvivingLog log = logOf(node);
        if (isMeant) {
            recover(node, out);
        } else {
            out.println("as one of several survivors it is "
                    + log.survivor().word(node.config().cluster().name()));
            out.println("nothing was changed; --yes makes this node a cluster of its own, and with --survivors one"
                    + " of several");
        }
        // Not an error, because earlier releases recover a learner in this way.
        if (!new Promotion(node.config(), log).isVoter()) {
            out.println(
                    "warning: node " + log.survivor().id() + " is not a voter, and other nodes may have more log. To"
                            + " promote a standby site, run this with --standby before"
                            + " you start the node; see docs/standby.md");
        }
    }

    private void recover(StoppedNode node, PrintWriter out) throws IOException {
        int id = node.config().cluster().nodeId();
        Member self = node.config().cluster().initialMembers().find(id);
        if (self == null) {
            throw new UserError("balsa.cluster.members does not name node " + id);
        }
        RecoveryCopy copy = new RecoveryCopy(node.directory(), copyTo, "");
        try (StillBusy busy = busy("copying " + node.directory())) {
            copy.make();
        }
        try (StillBusy busy = busy("opening the journal");
                Journal journal = node.open()) {
            long index = new OfflineLog(journal).appendMembers(Membership.of(List.of(self)));
            out.println("node " + id + " is a cluster of its own from index " + index
                    + " on; everything in its log counts as committed");
            out.println("a copy of its previous data is in " + copy.path());
        }
    }

    private void promote(StoppedNode node, PrintWriter out) throws IOException {
        SurvivingLog log = logOf(node);
        Survivors survivors = words.isEmpty() ? new Survivors(List.of(log.survivor())) : named(node);
        Promotion promotion = new Promotion(node.config(), log);
        promotion.requireLearner();
        List<Integer> others = promotion.learnersExcept(survivors.ids());
        boolean needsTokens = words.isEmpty() && (promotion.isNew() || !others.isEmpty());
        if (isMeant || !needsTokens) {
            promotion.requireCaughtUp(survivors.best());
        }
        if (needsTokens && isMeant) {
            throw new UserError("the learners " + others
                    + " may have more log: run this without --yes on each, and give the tokens of all that are"
                    + " left to --survivors");
        }
        if (!isForced) {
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
        long timeMs = log.lastTimeMs();
        if (survivors.best().last().equals(log.survivor().last()) && timeMs > 0) {
            out.println("the last entry has the cluster time " + Instant.ofEpochMilli(timeMs));
        }
        recoverTogether(node, survivors, log, out);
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
        // A copy of this name is of an attempt with the same words, and so of the same log.
        RecoveryCopy copy = new RecoveryCopy(node.directory(), copyTo, "-" + survivors.name());
        if (!Files.exists(copy.path())) {
            try (StillBusy busy = busy("copying " + node.directory())) {
                copy.make();
            }
        }
        try (StillBusy busy = busy("opening the journal");
                Journal journal = node.open()) {
            new OfflineLog(journal).goOnWith(survivors, cluster.nodeId(), cluster.initialMembers());
        }
        out.println("node " + cluster.nodeId() + " is ready for recovery " + survivors.name()
                + "; start the survivors once each of them has reported the same recovery");
        out.println("a copy of its previous data is in " + copy.path());
    }

    private static void tellLosses(Survivors survivors, Survivor own, PrintWriter out) {
        Survivor best = survivors.best();
        out.println("the nodes " + survivors.ids() + " continue with the log of node " + best.id() + ", up to index "
                + best.last().index() + " of term " + best.last().term() + "; everything in it counts as committed");
        out.println("entries that only the lost nodes had are lost, also if they were acknowledged");
        if (own.last().term() < best.last().term()) {
            out.println("entries of node " + own.id() + " that differ from that log are lost too");
        }
        if (own.last().term() > 0
                && RestoredTerms.isJump(own.last().term(), best.last().term())) {
            out.println(
                    "warning: node " + best.id() + " has run since an earlier recovery, so its log is chosen even if"
                            + " it is shorter. If that recovery was a mistake, put its"
                            + " before-recovery copy back, or leave it out");
        }
    }
}
