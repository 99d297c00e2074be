package io.balsa.benchmarks.failover;

import io.balsa.benchmarks.load.Connector;
import io.balsa.benchmarks.load.IndependentClients;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Gives the commands of one open loop to several independent clients in turn, and records how long each waits. */
final class Clients implements Session, Replies {
    private final int count;
    private final long ratePerSec;
    private final Session sessions;
    private volatile @Nullable Replies load;
    private volatile @Nullable ClientWaits waits;

    /** Connects them one after the other, so that the crowd comes only with the first change of leader. */
    Clients(int count, long ratePerSec, Connector connector) throws Exception {
        this.count = count;
        this.ratePerSec = ratePerSec;
        this.sessions = IndependentClients.connect(count, connector, this);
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
            waits = new ClientWaits(count, ratePerSec, System.nanoTime());
        }
        return sessions.offer(command, length);
    }

    @Override
    public void poll() {
        sessions.poll();
    }

    @Override
    public boolean bringsAnswers() {
        return sessions.bringsAnswers();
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
    public void close() throws Exception {
        sessions.close();
    }
}
