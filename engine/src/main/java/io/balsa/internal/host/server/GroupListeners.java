package io.balsa.internal.host.server;

import io.balsa.api.MessageListener;
import io.balsa.api.RaftListener;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.client.MessageThread;
import io.balsa.internal.runtime.ListenerThread;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.internal.runtime.ReplicaAssembly;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The embedder's listeners of one replica. By default each is called on a virtual thread of its own, so a slow one delays no other group. */
public final class GroupListeners {
    /** A host may have very many listeners, so what they have not taken waits within its budget instead. */
    private static final int QUEUE_BYTES = 64 * 1024;

    private final String group;
    private final @Nullable ListenerThread events;
    private final @Nullable MessageListener messageListener;
    private final boolean isOrdered;
    private @Nullable MessageThread messages;

    private GroupListeners(
            String group,
            BalsaConfig config,
            @Nullable RaftListener listener,
            @Nullable MessageListener messageListener,
            boolean isOrdered) {
        this.isOrdered = isOrdered;
        this.group = group;
        this.messageListener = messageListener;
        events = listener == null
                ? null
                : new ListenerThread(
                        listener,
                        Thread.ofVirtual().name("balsa-listener-" + group).factory(),
                        config.limits().backlogs().maxListenerEvents());
    }

    /** Null if the replica needs none. */
    public static @Nullable GroupListeners of(
            String group,
            BalsaConfig config,
            @Nullable RaftListener events,
            @Nullable MessageListener messages,
            boolean isOrdered) {
        return events == null && messages == null && !isOrdered
                ? null
                : new GroupListeners(group, config, events, messages, isOrdered);
    }

    /** Assembles a loop that reports to these listeners. */
    NodeLoop assemble(ReplicaAssembly assembly) {
        NodeLoop loop = (events == null ? assembly : assembly.listener(events)).assemble();
        Consumer<OutOfMemoryError> onOutOfMemory = loop.pendingCalls().completions()::ranOutOfMemory;
        if (events != null) {
            events.onOutOfMemory(onOutOfMemory);
        }
        if (isOrdered) {
            loop.deliverInOrder(messageListener);
        } else if (messageListener != null) {
            messages = MessageThread.growing(messageListener, QUEUE_BYTES, onOutOfMemory);
            loop.deliverTo(messages);
            messages.start("balsa-messages-" + group);
        }
        return loop;
    }

    /** The replica has stopped, or could not start. */
    void onEnded(@Nullable Throwable cause) {
        if (messages != null) {
            messages.end();
        }
        if (events != null) {
            events.onStopped(cause);
            events.end();
        }
    }
}
