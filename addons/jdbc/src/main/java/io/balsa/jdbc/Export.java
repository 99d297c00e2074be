package io.balsa.jdbc;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.CursorLostException;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.api.CommandFeeds;
import io.balsa.jdbc.CheckpointTable.Row;
import io.balsa.jdbc.Transaction.Handler;
import io.balsa.jdbc.Transaction.Origin;
import io.balsa.spi.Loggers;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An export over one connection, until it fails or is stopped. After any failure the next one begins at the row, so no commit is in doubt. */
final class Export<E> {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.jdbc");
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long HEARTBEAT_NS = SECONDS.toNanos(1);
    private static final long TAKEOVER_NS = SECONDS.toNanos(5);
    private static final int MAX_EVENTS_PER_TRANSACTION = 8192;

    final CountDownLatch stop = new CountDownLatch(1);
    volatile long progressNs = System.nanoTime();
    volatile boolean hasClaimed;

    private final Settings<E> settings;
    private final Runnable onHealthy;

    /** @param holder unique for each exporter */
    record Settings<E>(
            CommandFeeds cluster,
            Callable<Connection> database,
            String name,
            String holder,
            List<String> topics,
            Function<CommandFeed.Event, E> decoder,
            Handler<? super E> handler,
            @Nullable Handler<Long> undo,
            Duration timeout) {}

    private record Polled<E>(E event, Origin origin, Checkpoint after) {}

    /** @param hasClaimed false to take over at once, and true to leave the export to a holder that is alive */
    Export(Settings<E> settings, boolean hasClaimed, Runnable onHealthy) {
        this.settings = settings;
        this.hasClaimed = hasClaimed;
        this.onHealthy = onHealthy;
    }

    void run() throws Exception {
        // Creates a missing cursor, which holds the events while the database is away. Without a poll it takes none
        // over.
        settings.cluster().tail(settings.name()).close();
        try (Connection connection = settings.database().call();
                var table = new CheckpointTable(connection, settings.name(), settings.holder(), settings.timeout())) {
            while (awaitTurn(table) instanceof Row row) {
                new Turn(connection, table, row).run();
            }
        }
    }

    private boolean goesOn() {
        progressNs = System.nanoTime();
        return stop.getCount() > 0;
    }

    /** @return the row once this exporter holds it; null if it is stopped */
    private @Nullable Row awaitTurn(CheckpointTable table) throws Exception {
        Row seen = null;
        long seenNs = 0;
        while (goesOn()) {
            Row row = table.readOrCreateTable();
            if (row == null) {
                requireNewCursor();
                table.insert();
            } else if (settings.holder().equals(row.holder())) {
                hasClaimed = true;
                return row;
            } else if (!hasClaimed || (row.equals(seen) && System.nanoTime() - seenNs > TAKEOVER_NS)) {
                if (table.claim(hasClaimed ? row.revision() : Long.MAX_VALUE)) {
                    LOG.log(Level.INFO, "taking over the export {0}", settings.name());
                }
            } else {
                if (seen == null) {
                    LOG.log(Level.INFO, "standing by, because another exporter has the export {0}", settings.name());
                } else if (row.revision() > seen.revision()) {
                    onHealthy.run();
                }
                seenNs = row.equals(seen) ? seenNs : System.nanoTime();
                seen = row;
                var _ = stop.await(HEARTBEAT_NS / 2, NANOSECONDS);
            }
        }
        return null;
    }

    /** Beginning at index 1 would store again what an earlier reader of that cursor has stored. */
    private void requireNewCursor() throws Exception {
        var cursors = settings.cluster().cursors(settings.timeout().dividedBy(2));
        if (cursors.get().getOrDefault(settings.name(), 1L) > 1) {
            throw stopped(
                    "its cursor has been used, but balsa_exports has no row for it. Insert its name, with the earlier"
                            + " exporter's checkpoint as resume_at, or with '1' to store all events again",
                    null);
        }
    }

    private IllegalStateException failsAt(Origin event, Checkpoint after, Throwable cause) {
        String what = "the event at index " + event.index() + " in the topic " + event.topic() + " fails with " + cause;
        return stopped(what + ". To skip it, set its resume_at to '" + after + "'", cause);
    }

    private IllegalStateException stopped(String why, @Nullable Throwable cause) {
        return new IllegalStateException(
                "the export " + settings.name() + " cannot go on: " + why + " (see docs/develop/exporting.md)", cause);
    }

    /** The time for which this exporter holds the row and the cursor. */
    private final class Turn {
        private final Connection connection;
        private final CheckpointTable table;
        private final Checkpoint start;
        private Row row;
        /** Events per transaction. It grows only while they take a fraction of the timeout, so that a slow table works off a backlog. */
        private int size = 1;

        Turn(Connection connection, CheckpointTable table, Row row) {
            this.connection = connection;
            this.table = table;
            this.row = row;
            start = Checkpoint.parse(row.resumeAt());
        }

        void run() throws Exception {
            try (CommandFeed feed = settings.cluster().tail(settings.name(), start)) {
                // Ends the heartbeats of an exporter that has been cut off from the cluster.
                feed.leaderTimeout(Duration.ofNanos(2 * TAKEOVER_NS));
                follow(feed.topics(settings.topics().toArray(String[]::new)));
            } catch (CursorLostException e) {
                if (row.equals(table.read())) {
                    throw e;
                }
            } catch (LogChangedException e) {
                rewind(e);
            } catch (GapException e) {
                throw stopped("events are lost. To skip them, set its resume_at to '" + e.firstIndex() + "'", e);
            }
        }

        private void follow(CommandFeed feed) throws Exception {
            long beatNs = System.nanoTime() - HEARTBEAT_NS;
            while (goesOn()) {
                List<Polled<E>> events = new ArrayList<>();
                try {
                    feed.pollTopics(event -> events.add(decode(event, feed.checkpoint())), POLL);
                } catch (RuntimeException e) {
                    if (events.isEmpty()) {
                        throw e;
                    }
                    // The feed stays before an undecodable event, so the next poll throws again.
                }
                Checkpoint reached = feed.checkpoint();
                // Opening the cursor adds an entry. So a feed that has not moved is still cut off, and must not keep
                // the row.
                boolean isBeat = System.nanoTime() - beatNs >= HEARTBEAT_NS
                        && reached.index() > start.index()
                        && reached.term() > 0;
                if ((isBeat || !events.isEmpty()) && !store(events, reached)) {
                    return;
                }
                if (isBeat) {
                    // Only releases the log. A later commit makes up for a failed one.
                    var _ = feed.commit();
                    beatNs = System.nanoTime();
                }
            }
        }

        private Polled<E> decode(CommandFeed.Event event, Checkpoint after) {
            Origin origin = new Origin(event.topic(), event.index(), event.clusterTimeMs());
            try {
                return new Polled<>(settings.decoder().apply(event), origin, after);
            } catch (RuntimeException e) {
                throw failsAt(origin, after, e);
            }
        }

        /** A JDBC batch does not say which event has failed, so this halves the transaction until it knows. @return false if the turn is over */
        private boolean store(List<Polled<E>> events, Checkpoint reached) throws Exception {
            List<Polled<E>> rest = events;
            while (goesOn() && table.lock(row)) {
                List<Polled<E>> part = rest.subList(0, Math.min(size, rest.size()));
                long beganNs = System.nanoTime();
                boolean isLast = part.size() == rest.size();
                try {
                    inTransaction(this::handle, part);
                    long lastEvent = part.isEmpty()
                            ? Math.min(row.lastEvent(), reached.index())
                            : part.getLast().origin().index();
                    row = table.commit(row, isLast ? reached : part.getLast().after(), lastEvent);
                } catch (Exception | Error e) {
                    rollBack(part, e);
                    size = part.size() / 2;
                    continue;
                }
                onHealthy.run();
                if (part.size() == size
                        && System.nanoTime() - beganNs < settings.timeout().toNanos() / 8) {
                    size = Math.min(2 * size, MAX_EVENTS_PER_TRANSACTION);
                }
                if (isLast) {
                    return true;
                }
                rest = rest.subList(part.size(), rest.size());
            }
            return false;
        }

        private void handle(Transaction transaction, List<Polled<E>> events) throws Exception {
            for (Polled<E> each : events) {
                if (!goesOn()) {
                    throw new InterruptedException("the exporter is stopping");
                }
                transaction.moveTo(each.origin());
                settings.handler().handle(transaction, each.event());
            }
        }

        private <T> void inTransaction(Handler<T> work, T value) throws Exception {
            Transaction transaction = new Transaction(connection);
            try (AutoCloseable _ = transaction::end) {
                work.handle(transaction, value);
                transaction.flush();
            }
        }

        /** Returns if fewer events are worth a try. */
        private void rollBack(List<Polled<E>> part, Throwable failure) {
            try {
                connection.rollback();
            } catch (SQLException broken) {
                throw stopped("its connection has failed: " + failure, failure);
            }
            if (part.isEmpty()) {
                throw stopped("its checkpoint was not stored: " + failure, failure);
            }
            if (part.size() == 1) {
                throw failsAt(part.getFirst().origin(), part.getFirst().after(), failure);
            }
        }

        private void rewind(LogChangedException changed) throws Exception {
            Checkpoint shared = changed.lastShared().orElse(null);
            Checkpoint stored = Checkpoint.parse(row.resumeAt());
            if (shared == null || shared.index() >= stored.index() + Integer.signum(stored.events())) {
                throw stopped("its checkpoint is not from this cluster's log. Rebuild its tables", changed);
            }
            Handler<Long> undo = row.lastEvent() < shared.index() ? (_, _) -> {} : settings.undo();
            if (undo == null) {
                throw stopped(
                        "the cluster has lost events that are stored. Undo those from index " + shared.index()
                                + " on, and set its resume_at to '" + shared + "', or use onRestore",
                        changed);
            }
            if (table.lock(row)) {
                inTransaction(undo, shared.index());
                row = table.commit(row, shared, Math.min(row.lastEvent(), shared.index() - 1));
                LOG.log(Level.WARNING, "the export {0} has gone back from {1} to {2}", settings.name(), stored, shared);
            }
        }
    }
}
