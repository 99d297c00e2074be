package io.balsa.jdbc;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.balsa.RaftNode;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeeds;
import io.balsa.internal.runtime.LeaderTasks;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.Topics;
import java.sql.Connection;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Stores the events of some topics in a SQL database, each exactly once and in order. Start it in every server:
 *
 * {@snippet :
 * JdbcExporter exporter = JdbcExporter.builder(node, dataSource, "payments", Till.EVENTS::decode)
 *         .topics("payments")
 *         .start((sql, paid) -> sql.update("insert into payments values (?, ?)", sql.index(), paid.cents()));
 * }
 *
 * <p>On a {@link RaftNode} it works while that node leads. Of several on clients, the newest works, and the others stand by. It keeps its
 * checkpoint in the table {@code balsa_exports}, which it creates, and holds one connection. It logs a failure, and tries again until it is
 * closed. It never skips an event. Thread safe.
 */
public final class JdbcExporter implements AutoCloseable {
    /** For an export to end by itself. An interrupt breaks a pool's connection, and closes the file of an embedded database. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final Export.Settings<?> settings;
    private final LeaderTasks.Supervisor task;
    private long claimedTerm;
    private volatile long lastTerm;
    private volatile @Nullable Throwable failure;

    private JdbcExporter(Export.Settings<?> settings) {
        this.settings = settings;
        String name = "export-" + settings.name();
        if (settings.cluster() instanceof RaftNode node) {
            task = (LeaderTasks.Supervisor) node.whileLeader(name, this::run);
        } else {
            LeaderTasks always = new LeaderTasks();
            always.lead(1);
            task = always.start(name, this::run, GRACE.multipliedBy(3).toNanos());
        }
    }

    /**
     * Creates a builder for an exporter.
     *
     * @param cluster a node, a client, or a group of a host
     * @param name of the export's cursor and checkpoint, unique in the cluster and in the database: 1 to 128 ASCII letters, digits and
     *     {@code . _ - : /}
     * @param decoder such as {@code EVENTS::decode}. Its result must not refer to the event's buffer
     */
    public static <E> Builder<E> builder(
            CommandFeeds cluster, DataSource database, String name, Function<CommandFeed.Event, E> decoder) {
        return new Builder<>(cluster, database::getConnection, name, decoder);
    }

    /** The same with another source of connections, such as {@code () -> DriverManager.getConnection(url)}. */
    public static <E> Builder<E> builder(
            CommandFeeds cluster, Callable<Connection> database, String name, Function<CommandFeed.Event, E> decoder) {
        return new Builder<>(cluster, database, name, decoder);
    }

    /** Why the export does not advance, for a health check. Empty again once it does, or this node no longer leads. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(task.isWanted(lastTerm) ? failure : null);
    }

    /** Stops this exporter, and waits a few seconds at most. Its checkpoint and cursor stay. Idempotent. */
    @Override
    public void close() {
        task.close();
    }

    /** The export has a thread of its own, so that this one can give up on a database that hangs. */
    private void run(long term) throws Exception {
        failure = term == lastTerm ? failure : null;
        lastTerm = term;
        Export<?> export = new Export<>(settings, claimedTerm == term, () -> failure = null);
        FutureTask<@Nullable Void> result = new FutureTask<>(() -> {
            export.run();
            return null;
        });
        Thread thread =
                Thread.ofVirtual().name("balsa-export-" + settings.name()).start(result);
        try {
            watch(export, thread);
            result.get();
        } catch (ExecutionException e) {
            failure = e.getCause();
            throw e.getCause() instanceof Exception cause ? cause : e;
        } catch (SQLTimeoutException e) {
            failure = e;
            throw e;
        } finally {
            claimedTerm = export.hasClaimed ? term : claimedTerm;
            export.stop.countDown();
            try (AutoCloseable _ = thread::interrupt) {
                thread.join(GRACE);
            }
            thread.join(GRACE);
        }
    }

    private void watch(Export<?> export, Thread thread) throws InterruptedException, SQLTimeoutException {
        long timeoutNs = settings.timeout().toNanos();
        while (!thread.join(Duration.ofNanos(export.progressNs + timeoutNs - System.nanoTime()))) {
            if (System.nanoTime() - export.progressNs >= timeoutNs) {
                var hang = new SQLTimeoutException("the export " + settings.name() + " has waited "
                        + NANOSECONDS.toMillis(timeoutNs) + " ms for its database or handler, here");
                hang.setStackTrace(thread.getStackTrace());
                throw hang;
            }
        }
    }

    /** Collects the parts of an exporter and starts it. Not thread safe. */
    public static final class Builder<E> {
        private final CommandFeeds cluster;
        private final Callable<Connection> database;
        private final String name;
        private final Function<CommandFeed.Event, E> decoder;
        private List<String> topics = List.of();
        private Transaction.@Nullable Handler<Long> undo;
        private Duration timeout = Duration.ofSeconds(30);

        private Builder(
                CommandFeeds cluster,
                Callable<Connection> database,
                String name,
                Function<CommandFeed.Event, E> decoder) {
            this.cluster = requireNonNull(cluster, "cluster");
            this.database = requireNonNull(database, "database");
            this.name = CursorRequest.checkName(name);
            this.decoder = requireNonNull(decoder, "decoder");
        }

        /** The topics to export. Required. */
        public Builder<E> topics(String... names) {
            topics = List.of(names);
            return this;
        }

        /**
         * Undoes what was stored from the given index on, after a restore or a recovery has lost those events. The export then goes on from
         * there. Without it, the export stops in that case.
         */
        public Builder<E> onRestore(Transaction.Handler<Long> undoFromIndex) {
            undo = undoFromIndex;
            return this;
        }

        /** How long a call of the database or the handler may take before the exporter starts again: 1 s to 1 day, and 30 s by default. */
        public Builder<E> timeout(Duration limit) {
            if (limit.toSeconds() < 1 || limit.compareTo(Duration.ofDays(1)) > 0) {
                throw new IllegalArgumentException("an exporter's timeout is 1 s to 1 day, not " + limit);
            }
            timeout = limit;
            return this;
        }

        /** Returns at once, also while the database or the cluster is away. The handler runs on a virtual thread, for one event at a time. */
        public JdbcExporter start(Transaction.Handler<? super E> handler) {
            var _ = Topics.of(topics.toArray(String[]::new));
            String holder = UUID.randomUUID().toString();
            return new JdbcExporter(new Export.Settings<>(
                    cluster, database, name, holder, topics, decoder, requireNonNull(handler), undo, timeout));
        }
    }
}
