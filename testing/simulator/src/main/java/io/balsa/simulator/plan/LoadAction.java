package io.balsa.simulator.plan;

import io.balsa.simulator.NamedCursor;
import io.balsa.simulator.Node;

/** What clients do beside their steady load. */
public sealed interface LoadAction extends Action {
    /**
     * One process submits so many writes between two turns of its loop.
     *
     * @param from      the node of the process; 0 for the leader, negative for a remote client
     * @param bytes     of the longest write
     * @param timeoutMs the longest timeout; it changes now and then within the burst. 0: all have the configured one
     */
    record Burst(int from, int commands, int bytes, int timeoutMs) implements LoadAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.clients.test(this);
        }
    }

    /**
     * A listener takes no message for so long.
     *
     * @param of the node of its process; 0 for the leader, negative for a remote client
     */
    record StallListener(int of, long ms) implements LoadAction {
        @Override
        public boolean perform(Stage stage) {
            Node leader = of == 0 ? stage.leader() : null;
            return stage.simulation().hearing.stall(leader == null ? of : leader.id(), ms * Stage.MS);
        }
    }

    /** A reader of the feed tries to open or delete the cursor of another name. The first such action opens that cursor. Needs {@code identities}. */
    record TouchCursor(NamedCursor.Touch how) implements LoadAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.record().namedCursor().touch(how);
        }
    }

    /**
     * A remote client sends a query that ends the process of any node that has run it for so long, as one that fills the heap does. Needs sound
     * links to that client, because a lost warning lets it end a second node. On hosts only the first group gets it.
     */
    record FatalQuery(long ms) implements LoadAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.clients.test(this);
        }
    }

    /** Where the callers of an offered load run. Those in nodes move when their node ends. */
    enum Place {
        /** Each in a process of its own. */
        REMOTE,
        LEADER,
        /** Spread over the followers, which forward their commands. */
        FOLLOWER
    }

    /** What the callers of an offered load ask for. */
    enum Calls {
        COMMANDS,
        /** Commands without a session. */
        PLAIN,
        READS,
        /** Commands and reads, by chance. */
        MIXED
    }

    /**
     * An open loop: calls arrive at that rate for so long, whatever becomes of them. On hosts only the first group gets them.
     *
     * @param bytes of each command
     * @param perSecond of all callers together
     */
    record OfferLoad(Place at, int callers, Calls calls, int bytes, int perSecond, long ms) implements LoadAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.clients.test(this);
        }
    }

    /**
     * So many calls are made at once. On hosts only the first group gets them.
     *
     * @param refillMs for so long, each call that ends is replaced, as in a closed loop
     */
    record OfferBurst(Place at, int callers, Calls calls, int count, long refillMs) implements LoadAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.clients.test(this);
        }
    }

    /**
     * As {@link OfferLoad}, with calls of their own {@link Work}. Long results need {@link Parameter#RESULT_BYTES}.
     *
     * @param team offers of one team and place share their callers. Team 0 has those of {@link OfferLoad} and {@link OfferBurst}
     */
    record OfferWork(int team, Place at, int callers, Calls calls, long costUs, int resultBytes, int perSecond, long ms)
            implements LoadAction {
        @Override
        public boolean perform(Stage stage) {
            stage.sites().slowApplying.isHealed = false;
            return stage.clients.test(this);
        }
    }

    /**
     * A client schedules repeating timers, and cancels them after so long. One timeout of a call later comes the verdict on their backlog. On hosts
     * only the first group gets them. Needs {@link Parameter#SESSIONS}.
     *
     * @param percent of the time, which they must at least get
     */
    record RepeatTimers(int timers, long timerUs, long periodMs, long spreadMs, int percent, long ms)
            implements LoadAction {
        @Override
        public boolean perform(Stage stage) {
            stage.sites().slowApplying.isHealed = false;
            return stage.clients.test(this);
        }
    }

    /** As {@link OfferWork}, with so many calls at once. */
    record OfferWorkBurst(int team, Place at, int callers, Calls calls, long costUs, int resultBytes, int count)
            implements LoadAction {
        @Override
        public boolean perform(Stage stage) {
            stage.sites().slowApplying.isHealed = false;
            return stage.clients.test(this);
        }
    }
}
