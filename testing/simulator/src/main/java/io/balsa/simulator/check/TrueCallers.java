package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.api.Member;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Certificates;
import io.balsa.simulator.Hearer;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * 36: every replica sees the same caller with a command, and it is the one that submitted it. That caller may write, and is no removed member.
 * Only one authenticated name uses a session or receives its messages.
 */
final class TrueCallers extends Checker {
    private final Map<Long, Optional<Identity>> byIndex = new LinkedHashMap<>();
    private final Map<Long, String> owners = new LinkedHashMap<>();
    /** By session: the caller of its first command. A session without an owner sends its messages to anybody. */
    private final Map<Long, Optional<Identity>> firstCallers = new LinkedHashMap<>();

    private final Map<ByteBuffer, List<Operation>> byPayload = new LinkedHashMap<>();
    /** Not in {@link #byPayload} yet, which stays empty without TLS. */
    private final List<Operation> invoked = new ArrayList<>();
    /** Checked when an operation ends: a command may be applied in the step in which its invocation is reported. */
    private final List<Applied> unchecked = new ArrayList<>();

    private final IntHashSet everMembers = new IntHashSet();
    private final Map<String, Removal> removals = new LinkedHashMap<>();
    private long configurationIndex;

    private record Applied(
            NodeView node,
            long index,
            ByteBuffer payload,
            @Nullable Identity caller) {}

    /** @param index of a committed configuration without that member */
    private record Removal(int id, long index) {}

    TrueCallers(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onInvoked(Operation operation) {
        if (operation.kind() == Operation.Kind.COMMAND) {
            invoked.add(operation);
        }
    }

    @Override
    void onApply(NodeView node, Command command) {
        if (inUse() == null) {
            return;
        }
        count.judge();
        Identity caller = command.caller();
        long index = command.index();
        Optional<Identity> before = byIndex.putIfAbsent(index, Optional.ofNullable(caller));
        boolean isSame = before == null || Objects.equals(before.orElse(null), caller);
        require(isSame, node, "sees another caller at %d in term %d than another replica", index, command.term());
        if (before == null) {
            byte[] payload = new byte[command.length()];
            command.buffer().getBytes(command.offset(), payload);
            unchecked.add(new Applied(node, index, ByteBuffer.wrap(payload), caller));
            firstCallers.putIfAbsent(command.session(), Optional.ofNullable(caller));
        }
        if (caller != null) {
            checkRights(node, command, caller);
        }
    }

    private void checkRights(NodeView node, Command command, Identity caller) {
        long index = command.index();
        require(caller.role().includes(Identity.Role.WRITE), node, "applies a reader's command at " + index);
        Removal removal = removals.get(caller.name());
        // A leader that removes itself serves its own process until it has handed over.
        if (removal != null && cluster.leaderships().leaderIn(command.term()) != removal.id()) {
            require(index < removal.index(), node, "applies at %d a command of removed node %d", index, removal.id());
        } else if (removal != null) {
            count.exempt();
        }
        Ledger.Entry entry = cluster.ledger().find(index, command.term());
        if (entry != null && entry.isOnce) {
            String owner = owners.computeIfAbsent(command.session(), session -> caller.name());
            require(owner.equals(caller.name()), node, "applies at %d in another's session %d", index, entry.session);
        }
    }

    @Override
    void onTurn(NodeView view) {
        Node node = view.node();
        Raft raft = node == null ? null : node.raft();
        long index = raft == null ? 0 : raft.members().configurationIndex();
        if (raft == null
                || index <= configurationIndex
                || index > raft.commitIndex()
                || raft.members().hasNewcomers()) {
            return;
        }
        configurationIndex = index;
        for (int id : everMembers) {
            if (raft.membership().find(id) == null) {
                removals.putIfAbsent("member-" + id, new Removal(id, index));
            }
        }
        raft.membership().all().stream().map(Member::id).forEach(everMembers::add);
    }

    @Override
    void onEnded(Operation ended) {
        Certificates certificates = inUse();
        if (certificates == null) {
            return;
        }
        for (Operation operation : invoked) {
            byPayload
                    .computeIfAbsent(ByteBuffer.wrap(operation.payload()), payload -> new ArrayList<>())
                    .add(operation);
        }
        invoked.clear();
        for (Applied command : unchecked) {
            List<Operation> candidates = byPayload.getOrDefault(command.payload(), List.of());
            boolean isTrue = candidates.isEmpty()
                    || candidates.stream().anyMatch(sent -> certificates.mayComeFrom(sent, command.caller()));
            require(
                    isTrue,
                    command.node(),
                    "sees " + command.caller() + ", who did not send it, at " + command.index());
        }
        unchecked.clear();
    }

    @Override
    void onMessage(Hearer hearer, long session, long number) {
        Certificates certificates = inUse();
        Identity listener = certificates == null ? null : certificates.listeningAs(hearer);
        Identity owner = firstCallers.getOrDefault(session, Optional.empty()).orElse(null);
        if (listener != null && owner != null) {
            count.judge();
        }
        if (listener != null && owner != null && !owner.name().equals(listener.name())) {
            throw cluster.violation(name(), listener + " hears message " + number + " to the session of " + owner);
        }
    }

    /** Null while no node uses TLS. */
    private @Nullable Certificates inUse() {
        Certificates certificates = cluster.certificates;
        return certificates != null && certificates.isInUse() ? certificates : null;
    }
}
