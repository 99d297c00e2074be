package io.balsa.simulator.check;

import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import java.util.Set;
import java.util.TreeSet;

/** A checker's own record of the versions and schemas that leaders have appended. */
final class AppendedCode {
    /** The schemas of the nodes that have appended one as leaders. */
    private final Set<String> schemas = new TreeSet<>();

    private final Set<Long> termsWithSchema = new TreeSet<>();
    private int version;

    void onAppend(NodeView view, EntryFrame entry) {
        version = Math.max(version, SentFrame.raisedVersion(entry));
        // The leader is the first node that writes an entry of its term.
        if (SentFrame.isSchema(entry) && termsWithSchema.add(entry.term()) && view.node() instanceof Node leader) {
            schemas.add(leader.declaredSchema());
        }
    }

    /** Whether the log may hold something that the release of this node lacks. */
    boolean mayExceed(Node node) {
        return version > node.declaredVersion()
                || schemas.stream().anyMatch(schema -> !schema.equals(node.declaredSchema()));
    }
}
