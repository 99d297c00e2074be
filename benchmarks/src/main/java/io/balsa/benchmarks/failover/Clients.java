package io.balsa.benchmarks.failover;

import io.balsa.benchmarks.load.Connector;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Gives the commands of one open loop to several independent clients in turn, and records how long each waits. */
final class Clients implements Session, Replies {
    private final List<Session> sessions = new ArrayList<>();
    private final long ratePerSec;
    private volatile @Nullable Replies load;
    private volatile @Nullable ClientWaits waits;

    private Clients(long ratePerSec) {
        this.ratePerSec = ratePerSec;
    }

    /** Connects them one after the other, so that the crowd comes only with the first change of leader. */
    static Clients connect(int count, long ratePerSec, Connector connector) throws Exception {
        Clients clients = new Clients(ratePerSec);
        try {
            while (clients.sessions.size() < count) {
                clients.sessions.add(connector.connect(clients));
            }
            return clients;
        } catch (Exception e) {
            CloseHelper.quietClose(clients);
            throw e;
        }
    }

    /** Hands the clients to a load, which gets all outcomes and closes them. */
    Session attach(Replies replies) {
        load = replies;
        return this;
    }

    /** Valid after the first answer. */
    ClientWaits waits() {
        return Objects.requireNonNull(waits);
    }

    @Override
    public boolean offer(DirectBuffer command, int length) {
        if (waits == null) {
            waits = new ClientWaits(sessions.size(), ratePerSec, System.nanoTime());
        }
        long token = command.getLong(0, ByteOrder.LITTLE_ENDIAN);
        return sessions.get((int) (token % sessions.size())).offer(command, length);
    }

    @Override
    public void poll() {
        sessions.forEach(Session::poll);
    }

    @Override
    public boolean bringsAnswers() {
        return sessions.getFirst().bringsAnswers();
    }

    @Override
    public void onReply(long token) {
        waits().onReply(token, System.nanoTime());
        Objects.requireNonNull(load).onReply(token);
    }

    @Override
    public void onFailure(String why) {
        Objects.requireNonNull(load).onFailure(why);
    }

    @Override
    public void onWrongAnswer(String what) {
        Objects.requireNonNull(load).onWrongAnswer(what);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(sessions);
    }
}
