package io.balsa.cli.command;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Option;

/** The options with which {@code balsa restore} makes a drill. */
final class DrillOptions {
    @Option(
            names = "--drill",
            description = "Makes a cluster for a rehearsal, which the original's clients refuse. Give it for every"
                    + " member.")
    private boolean isDrill;

    @Option(names = "--force", description = "With --drill: allows addresses that the original has.")
    private boolean isForced;

    private List<Member> original = List.of();

    /** After {@link #check}: the members at whose addresses the drill must not run. */
    List<Member> original() {
        return original;
    }

    boolean isDrill() {
        return isDrill;
    }

    /** @throws UserError if the options do not fit, or the drill would contact a member of the backup's cluster */
    void check(StoppedNode node, SnapshotHead backup) {
        if (isForced && !isDrill) {
            throw new UserError("--force needs --drill");
        }
        if (isDrill && !isForced && backup.configuration().length > 0) {
            Membership logged = MembershipCodec.decode(new UnsafeBuffer(backup.configuration()), 0);
            original = logged.all();
            List<Member> members = node.config().cluster().initialMembers().all();
            FormerCluster.requireOtherAddresses(
                    members.stream().map(Member::address).toList(), logged);
        }
    }

    /** After a node's journal has been restored. */
    void applyTo(Journal journal) {
        if (isDrill) {
            History.markAsDrill(journal, original);
        }
    }
}
