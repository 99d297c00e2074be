package io.balsa.server.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.api.Reason;
import io.balsa.server.host.KvRequests;
import io.balsa.server.host.KvStateMachine;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates and deletes groups, with the same few names again and again. A new group must be empty, and keep what is written to it until it is
 * deleted. One virtual thread; the rest may be read once it has ended.
 */
final class GroupChurn {
    private static final int NAMES = 3;
    private static final int ATTEMPTS = 3;
    private static final int PAUSE_MS = 200;

    private final RaftHostClient client;
    private final Findings findings;
    private final ArrayDeque<Marked> alive = new ArrayDeque<>();
    private final Thread thread = Thread.ofVirtual().name("churn").unstarted(this::run);
    private volatile boolean isStopped;
    private int created;

    /** A group that holds its own id. */
    record Marked(int id, String name, RaftClient client) {
        private static final String KEY = "id";

        /** Creates one. */
        static Marked create(RaftHostClient hosts, String name, Findings findings) {
            int id = answer(() -> hosts.createGroup(name, KvStateMachine.TYPE)).id();
            Marked group = new Marked(id, name, answer(() -> hosts.group(name)));
            byte[] mark = KvRequests.compareAndSet(KEY, null, GroupKeyClient.bytesOf(id));
            if (!KvRequests.wasSet(group.client.submit(mark).join())) {
                findings.violation("the new group " + name + " with the id " + id + " was not empty");
            }
            return group;
        }

        void check(Findings findings) {
            byte[] value = KvRequests.value(answer(() -> client.query(KvRequests.get(KEY))));
            if (!Arrays.equals(value, GroupKeyClient.bytesOf(id))) {
                findings.violation("group " + name + " holds " + (value == null ? null : new String(value, UTF_8))
                        + " though " + id + " was acknowledged");
            }
        }
    }

    GroupChurn(RaftHostClient client, Findings findings) {
        this.client = client;
        this.findings = findings;
    }

    /** Waits for a call that begins with a read. Faults that hit two hosts in turn end such a call before it has changed anything. */
    static <T> T answer(Supplier<CompletableFuture<T>> call) {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.get().join();
            } catch (RuntimeException e) {
                if (attempt == ATTEMPTS || !isStalled(e instanceof CompletionException ? e.getCause() : e)) {
                    throw e;
                }
            }
        }
    }

    private static boolean isStalled(@Nullable Throwable failure) {
        return failure instanceof OutcomeException ended
                && ended.outcome() instanceof Outcome.NotAppended refused
                && refused.reason() == Reason.NODES_STALLED;
    }

    void start() {
        thread.start();
    }

    /** Ends after the present step. Any thread. */
    void requestStop() {
        isStopped = true;
    }

    void stop() throws InterruptedException {
        requestStop();
        thread.join();
    }

    /** By rising id. */
    List<Marked> alive() {
        return List.copyOf(alive);
    }

    int created() {
        return created;
    }

    private void run() {
        try {
            while (!isStopped || created <= NAMES) {
                if (alive.size() == NAMES) {
                    delete(alive.remove());
                }
                alive.add(Marked.create(client, "brief-" + created++ % NAMES, findings));
                Chaos.pause(PAUSE_MS);
            }
        } catch (RuntimeException e) {
            findings.violation("creating and deleting groups ended: " + e);
        }
    }

    private void delete(Marked group) {
        group.check(findings);
        if (!client.deleteGroup(group.name()).join()) {
            findings.violation("group " + group.name() + " was gone before it was deleted");
        }
        group.client().close();
    }
}
