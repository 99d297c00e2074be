package io.balsa.simulator.check;

import io.balsa.api.Membership;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** 48: a host erases no replica that votes in the newest committed configuration, or in one that is in a log by then and commits later. */
final class VotersKept extends Checker {
    private final Set<Configuration> written = new LinkedHashSet<>();
    private final List<Erasure> undecided = new ArrayList<>();

    private record Configuration(long index, long term, Membership members) {
        boolean hasVoter(int id) {
            return Stream.concat(members.voters().stream(), members.outgoing().stream())
                    .anyMatch(voter -> voter.id() == id);
        }
    }

    /** Of a voter of that configuration, which must therefore never commit. */
    private record Erasure(NodeView node, Configuration configuration) {}

    VotersKept(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onAppend(NodeView node, EntryFrame entry) {
        if (SentFrame.isConfiguration(entry)) {
            Membership members = MembershipCodec.decode(entry.buffer(), entry.offset());
            written.add(new Configuration(entry.index(), entry.term(), members));
        }
    }

    @Override
    void onErased(NodeView node) {
        long newest = written.stream()
                .filter(this::isCommitted)
                .map(Configuration::index)
                .max(Comparator.naturalOrder())
                .orElse(0L);
        count.judge();
        require(newest > 0, node, "is erased before any configuration is committed");
        written.stream()
                .filter(configuration -> configuration.index() >= newest && configuration.hasVoter(node.id()))
                .forEach(configuration -> undecided.add(new Erasure(node, configuration)));
        checkErasures();
    }

    @Override
    void onTurn(NodeView node) {
        checkErasures();
    }

    private void checkErasures() {
        for (int i = 0; i < undecided.size(); i++) {
            Configuration configuration = undecided.get(i).configuration();
            require(
                    !isCommitted(configuration),
                    undecided.get(i).node(),
                    "was erased, but votes in the committed configuration of index %d and term %d",
                    configuration.index(),
                    configuration.term());
        }
    }

    private boolean isCommitted(Configuration configuration) {
        return cluster.committed().termAt(configuration.index()) == configuration.term();
    }
}
