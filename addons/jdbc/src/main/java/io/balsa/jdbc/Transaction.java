package io.balsa.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The database transaction in which an exporter stores some events and its checkpoint. Valid only in the handler, and on its thread. */
public final class Transaction {
    private static final Set<String> ENDING = Set.of("commit", "rollback", "setAutoCommit", "abort");

    private final Connection connection;
    private final Connection guarded;
    private final Map<String, PreparedStatement> batches = new LinkedHashMap<>();
    private Origin origin = new Origin("", 0, 0);
    private boolean isOver;

    /** Writes to the database. A transaction that fails is repeated, so a handler must have no other effects. */
    @FunctionalInterface
    public interface Handler<T> {
        void handle(Transaction transaction, T value) throws Exception;
    }

    record Origin(String topic, long index, long clusterTimeMs) {}

    Transaction(Connection connection) {
        this.connection = connection;
        guarded = (Connection) Proxy.newProxyInstance(
                Transaction.class.getClassLoader(), new Class<?>[] {Connection.class}, this::callConnection);
    }

    /** Of the event that is being handled. */
    public String topic() {
        return origin.topic();
    }

    /** Of the command, timer or session event that published the event. Several events can have the same one. */
    public long index() {
        return origin.index();
    }

    /** The cluster time at that index, in milliseconds since the epoch. */
    public long clusterTimeMs() {
        return origin.clusterTimeMs();
    }

    /**
     * Runs a statement after all earlier ones, and before the commit. Consecutive calls with the same SQL form one JDBC batch.
     *
     * @param values for the parameters, as in {@link PreparedStatement#setObject(int, Object)}
     */
    public void update(String sql, @Nullable Object... values) throws SQLException {
        if (batches.size() > 1 || !batches.containsKey(sql)) {
            flush();
        }
        updateUnordered(sql, values);
    }

    /**
     * As {@link #update}, but joins the batch of the same SQL even if other statements have come between. Batches run in the order of their
     * first calls. Use it for inserts into several tables.
     */
    public void updateUnordered(String sql, @Nullable Object... values) throws SQLException {
        requireOpen();
        PreparedStatement batch = batches.get(sql);
        if (batch == null) {
            batch = connection.prepareStatement(sql);
            batches.put(sql, batch);
        }
        // Or a call with too few values would get those of the previous event.
        batch.clearParameters();
        for (int i = 0; i < values.length; i++) {
            batch.setObject(i + 1, values[i]);
        }
        batch.addBatch();
    }

    /**
     * The connection, for queries and SQL libraries. Each call on it first runs the waiting batches. It refuses to end the transaction, and
     * ignores {@code close}.
     */
    public Connection connection() {
        return guarded;
    }

    private @Nullable Object callConnection(Object proxy, Method method, Object @Nullable [] arguments)
            throws Throwable {
        String name = method.getName();
        if (method.getDeclaringClass() == Object.class) {
            return name.equals("equals") ? arguments != null && arguments[0] == proxy : method.invoke(this);
        }
        if (name.equals("close")) {
            return null;
        }
        boolean isToSavepoint = name.equals("rollback") && arguments != null;
        if (ENDING.contains(name) && !isToSavepoint) {
            throw new SQLException("a handler must not call " + name + ": the exporter commits with its checkpoint");
        }
        flush();
        try {
            return method.invoke(connection, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private void requireOpen() throws SQLException {
        if (isOver) {
            throw new SQLException("this transaction has ended: a batch has failed, or the handler has returned");
        }
    }

    void moveTo(Origin event) {
        origin = event;
    }

    /** A failed batch ends the transaction even if the handler catches the exception, because it holds the rows of other events. */
    void flush() throws SQLException {
        requireOpen();
        isOver = true;
        for (PreparedStatement batch : batches.values()) {
            batch.executeBatch();
            batch.close();
        }
        batches.clear();
        isOver = false;
    }

    void end() throws SQLException {
        isOver = true;
        for (PreparedStatement batch : batches.values()) {
            batch.close();
        }
    }
}
