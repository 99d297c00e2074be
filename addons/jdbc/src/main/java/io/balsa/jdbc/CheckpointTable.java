package io.balsa.jdbc;

import io.balsa.api.CommandFeed.Checkpoint;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One exporter's row in {@code balsa_exports}. A transaction first locks that row, if it still has this holder and the expected checkpoint.
 * That alone stores each event once, whatever the leaders, cursors and clocks do. One thread.
 */
final class CheckpointTable implements AutoCloseable {
    private static final String CREATE = "create table balsa_exports (name varchar(128) primary key,"
            + " resume_at varchar(100) not null, last_event bigint, holder varchar(36),"
            + " revision bigint default 0 not null)";

    private final Connection connection;
    private final String name;
    private final String holder;
    private final boolean wasAutoCommit;
    private final @Nullable String limits;

    /**
     * @param lastEvent no stored event has a higher index
     * @param revision rises with every transaction of an export, and so shows that its holder is alive
     */
    record Row(String resumeAt, long lastEvent, @Nullable String holder, long revision) {}

    CheckpointTable(Connection connection, String name, String holder, Duration timeout) throws SQLException {
        this.connection = connection;
        this.name = name;
        this.holder = holder;
        // PostgreSQL would keep a dead machine's locks for hours, and an abandoned connection while it waits for one.
        limits = connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")
                ? "set local idle_in_transaction_session_timeout = %1$s; set local statement_timeout = %1$s"
                        .formatted(timeout.toMillis())
                : null;
        wasAutoCommit = connection.getAutoCommit();
        connection.setAutoCommit(false);
    }

    /** Creates the table only if it must, so that an account without that right can use an existing one. */
    @Nullable
    Row readOrCreateTable() throws SQLException {
        try {
            return read();
        } catch (SQLException unreadable) {
            try {
                connection.rollback();
                update(CREATE);
            } catch (SQLException e) {
                unreadable.addSuppressed(e);
                throw unreadable;
            }
            connection.commit();
            return null;
        }
    }

    @Nullable
    Row read() throws SQLException {
        begin();
        Row row = null;
        String sql = "select resume_at, last_event, holder, revision from balsa_exports where name = ?";
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            select.setString(1, name);
            try (ResultSet found = select.executeQuery()) {
                if (found.next()) {
                    long lastEvent = found.getObject(2) == null ? Long.MAX_VALUE : found.getLong(2);
                    row = new Row(found.getString(1), lastEvent, found.getString(3), found.getLong(4));
                }
            }
        }
        connection.commit();
        return row;
    }

    void insert() throws SQLException {
        begin();
        update("insert into balsa_exports (name, resume_at, last_event) values (?, '1', 0)", name);
        connection.commit();
    }

    /** Becomes the holder, unless the row has passed that revision. Waits for a transaction of the previous holder. */
    boolean claim(long revision) throws SQLException {
        begin();
        int rows =
                update("update balsa_exports set holder = ? where name = ? and revision <= ?", holder, name, revision);
        connection.commit();
        return rows == 1;
    }

    /** Begins a transaction. @return false if another exporter or an operator has changed the row */
    boolean lock(Row expected) throws SQLException {
        begin();
        String sql = "update balsa_exports set revision = revision + 1"
                + " where name = ? and holder = ? and resume_at = ? and revision = ?";
        boolean isLocked = update(sql, name, holder, expected.resumeAt(), expected.revision()) == 1;
        if (!isLocked) {
            connection.rollback();
        }
        return isLocked;
    }

    /** Ends the transaction of {@link #lock}. The checkpoint comes last, and so finds out whether the database has already rolled back. */
    Row commit(Row locked, Checkpoint reached, long lastEvent) throws SQLException {
        Row next = new Row(reached.toString(), lastEvent, holder, locked.revision() + 1);
        String sql =
                "update balsa_exports set resume_at = ?, last_event = ? where name = ? and holder = ? and revision = ?";
        if (update(sql, next.resumeAt(), lastEvent, name, holder, next.revision()) != 1) {
            throw new SQLException("the transaction was rolled back inside the handler");
        }
        connection.commit();
        return next;
    }

    private void begin() throws SQLException {
        if (limits != null) {
            try (Statement statement = connection.createStatement()) {
                statement.execute(limits);
            }
        }
    }

    private int update(String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            return statement.executeUpdate();
        }
    }

    /** Leaves the connection as it was. An open transaction must go first, because changing the mode, or closing, may commit it. */
    @Override
    public void close() throws SQLException {
        try {
            connection.rollback();
        } catch (SQLException e) {
            connection.abort(Runnable::run);
            throw e;
        }
        connection.setAutoCommit(wasAutoCommit);
    }
}
