package io.balsa.internal.client;

import io.balsa.api.ReplicatedStateMachine;
import org.jspecify.annotations.Nullable;

/** Finds out whether a command had a session, without which its sender gets no messages. Create it before the command is submitted. */
public final class SessionWatch {
    /** Null for an implementation that is not Balsa's, which is assumed to have a session. */
    private final @Nullable SessionCalls session;

    private final int before;

    /** @throws IllegalStateException if the commands of that view never have a session */
    public SessionWatch(ReplicatedStateMachine cluster) {
        if (cluster instanceof CallMethods view && view.kind == CallKinds.PLAIN) {
            throw new IllegalStateException(
                    "messages need a session: use the client or node itself, not its view withoutSession()");
        }
        session = cluster instanceof CallMethods view ? view.forms.session() : null;
        before = session == null ? 0 : session.availability();
    }

    /**
     * Call it once the command has an outcome.
     *
     * @return false if the command may have left without a session, although the cluster opens them now
     * @throws IllegalStateException if the cluster opens no sessions
     */
    public boolean confirm() {
        int now = session == null ? 0 : session.availability();
        if (now % 2 != 0) {
            throw new IllegalStateException("messages need a session, and the cluster opens none: set"
                    + " balsa.sessions.max-open above 0, and upgrade and start every member");
        }
        return now == before;
    }
}
