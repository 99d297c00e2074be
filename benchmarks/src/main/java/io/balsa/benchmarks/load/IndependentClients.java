package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** Several clients that share nothing, behind the interface of one. They take the calls in turn. */
public final class IndependentClients implements Session {
    private final List<Session> sessions = new ArrayList<>();

    private IndependentClients() {}

    /** Connects them one after the other. Nothing of them is left when that fails. */
    public static IndependentClients connect(int count, Connector connector, Replies replies) throws Exception {
        IndependentClients clients = new IndependentClients();
        try {
            while (clients.sessions.size() < count) {
                clients.sessions.add(connector.connect(replies));
            }
            return clients;
        } catch (Exception e) {
            CloseHelper.quietClose(clients);
            throw e;
        }
    }

    @Override
    public boolean offer(DirectBuffer command, int length) {
        return sessionOf(command).offer(command, length);
    }

    @Override
    public boolean offerRead(DirectBuffer query, int length) {
        return sessionOf(query).offerRead(query, length);
    }

    private Session sessionOf(DirectBuffer call) {
        return sessions.get((int) (call.getLong(0, ByteOrder.LITTLE_ENDIAN) % sessions.size()));
    }

    @Override
    public void poll() {
        sessions.forEach(Session::poll);
    }

    @Override
    public boolean bringsAnswers() {
        return sessions.getFirst().bringsAnswers();
    }

    /** Closes all at once, because each may wait for seconds for a cluster that does not answer. */
    @Override
    public void close() throws InterruptedException, ExecutionException {
        if (!sessions.isEmpty() && !bringsAnswers()) {
            // Only the thread that polls a client may close it.
            CloseHelper.closeAll(sessions);
            return;
        }
        List<Callable<Session>> closings = new ArrayList<>();
        for (Session session : sessions) {
            closings.add(() -> {
                session.close();
                return session;
            });
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Session> closed : threads.invokeAll(closings)) {
                closed.get();
            }
        }
    }
}
