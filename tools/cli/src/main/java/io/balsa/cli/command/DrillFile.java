package io.balsa.cli.command;

import com.typesafe.config.ConfigUtil;
import io.balsa.api.Member;
import io.balsa.cli.survey.Histories;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.cli.survey.RaftPorts;
import io.balsa.cli.survey.StoredHistory;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.internal.membership.HistoryId;
import io.balsa.spi.JournalException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a command away from the original cluster if its file is that of a drill (Rule 85). Such a file is often a copy, which still lists the
 * original's members. The data directory shows whether it is a drill's, and otherwise the file's own member is asked.
 */
final class DrillFile {
    private final BalsaConfig file;
    private final TlsOptions tls;
    private final ClusterConfig cluster;
    private final Member self;
    private final long stored;

    /** The command has no address that it may call. */
    static final class Failure extends Exception {
        private static final long serialVersionUID = 1;

        Failure(String message) {
            super(message);
        }
    }

    DrillFile(BalsaConfig file, TlsOptions tls) {
        this.file = file;
        this.tls = tls;
        cluster = file.cluster();
        self = Objects.requireNonNull(cluster.initialMembers().find(cluster.nodeId()));
        stored = storedOrigin(file);
    }

    private static long storedOrigin(BalsaConfig file) {
        try {
            return StoredHistory.read(new StoppedNode(file).directory()).origin();
        } catch (JournalException damaged) {
            // The command may be the one that readmits this member.
            return HistoryId.UNKNOWN;
        }
    }

    /**
     * The addresses that a command may call: all of them, or for a drill those at which it answers.
     *
     * @throws Failure if there is none
     */
    List<String> confine(List<String> addresses) throws Failure {
        try (RaftPorts ports = open()) {
            long origin = stored;
            if (!HistoryId.isCommitted(origin) && !addresses.stream().allMatch(self.address()::equals)) {
                NodeInfo own = ask(ports, self.address());
                if (own == null && addresses.contains(self.address())) {
                    requireNoCopy(ports, addresses);
                }
                origin = originOf(own);
            }
            if (!HistoryId.isDrill(origin)) {
                return addresses;
            }
            List<Inquiry> answers = ports.identify(addresses);
            List<String> ofDrill = withOrigin(origin, addresses, answers);
            if (ofDrill.isEmpty()) {
                throw new Failure(explainSilence(addresses, answers));
            }
            return ofDrill;
        }
    }

    /** For a report: the file, or for a drill's directory a copy that lists only its own member, and those that answer as the drill. */
    BalsaConfig withoutOriginal() {
        List<String> addresses =
                cluster.initialMembers().all().stream().map(Member::address).toList();
        if (!HistoryId.isDrill(stored) || addresses.size() == 1) {
            return file;
        }
        try (RaftPorts ports = open()) {
            List<String> ofDrill = withOrigin(stored, addresses, ports.identify(addresses));
            return file.with(cluster.initialMembers().all().stream()
                    .filter(member -> member.equals(self) || ofDrill.contains(member.address()))
                    .map(member ->
                            "{ id = " + member.id() + ", address = " + ConfigUtil.quoteString(member.address()) + " }")
                    .collect(Collectors.joining(", ", "balsa.cluster.members = [", "]")));
        }
    }

    /**
     * For a report, which also lists the members that do not answer.
     *
     * @throws Failure if the directory is a drill's, and another cluster answers at one of the addresses
     */
    void requireNoOriginal(List<String> addresses) throws Failure {
        if (HistoryId.isDrill(stored)) {
            try (RaftPorts ports = open()) {
                List<Inquiry> answers = ports.identify(addresses);
                for (int i = 0; i < addresses.size(); i++) {
                    if (HistoryId.differ(stored, originOf(answers.get(i).info()))) {
                        throw new Failure(explainSilence(List.of(addresses.get(i)), List.of(answers.get(i))));
                    }
                }
            }
        }
    }

    /** A drill that is down, and whose directory is deleted or elsewhere, shows only in that its member runs at another address. */
    private void requireNoCopy(RaftPorts ports, List<String> addresses) throws Failure {
        List<String> elsewhere = ports.identify(addresses).stream()
                .map(Inquiry::info)
                .filter(Objects::nonNull)
                .flatMap(info -> RaftPorts.addressOf(self.id(), info).stream())
                .filter(address -> !address.equals(self.address()))
                .distinct()
                .toList();
        for (String address : elsewhere) {
            if (ask(ports, address) instanceof NodeInfo info && info.number("node_id") == self.id()) {
                throw new Failure("nothing was changed: the file has member " + self.id() + " at " + self.address()
                        + ", but it runs at " + address + ", so this may be the file of a drill. To call the cluster"
                        + " that runs, correct the file, or add --address " + address
                        + "; see docs/recovery.md#drills");
            }
        }
    }

    private RaftPorts open() {
        return new RaftPorts(() -> tls.transport(file).get(), cluster.name(), cluster.groupId());
    }

    private @Nullable NodeInfo ask(RaftPorts ports, String address) {
        NodeInfo info = ports.identify(List.of(address)).getFirst().info();
        return info != null && info.isOf(cluster.name()) ? info : null;
    }

    private static long originOf(@Nullable NodeInfo info) {
        return info == null ? HistoryId.UNKNOWN : Histories.timelineOf(info).origin();
    }

    private static List<String> withOrigin(long origin, List<String> addresses, List<Inquiry> answers) {
        return IntStream.range(0, addresses.size())
                .filter(i -> originOf(answers.get(i).info()) == origin)
                .mapToObj(addresses::get)
                .toList();
    }

    private static String explainSilence(List<String> addresses, List<Inquiry> answers) {
        StringBuilder text =
                new StringBuilder("nothing was changed: this is the file of a drill, which does not answer at:\n");
        for (int i = 0; i < addresses.size(); i++) {
            Inquiry answer = answers.get(i);
            String found = answer.info() == null ? answer.refusal() : "not a member of the drill";
            text.append("  %s: %s\n".formatted(addresses.get(i), found.isEmpty() ? "no answer" : found));
        }
        boolean isSilent = answers.stream().anyMatch(answer -> answer.info() == null);
        return text + (isSilent ? "Start the drill" : "Give only the drill's addresses")
                + ". To call the original, use the file of one of its members; see docs/recovery.md#drills";
    }
}
