package io.balsa.jdbc;

import static io.balsa.jdbc.ExportedTable.TIMEOUT;
import static io.balsa.jdbc.ExportedTable.await;
import static io.balsa.jdbc.ExportedTable.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftNode;
import io.balsa.api.CommandFeed;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Database;
import io.balsa.harness.Database.Kind;
import io.balsa.server.cluster.LocalCluster;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Exporters on one node, to PostgreSQL and H2. */
@Timeout(180)
class JdbcExporterTest {
    private static Database postgres;
    private static RaftNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        postgres = Database.start(Kind.POSTGRES, directory);
        LocalCluster files = CleanUp.later(LocalCluster.create("app", 1, "balsa.raft.bootstrap-wait = 0s", List.of()));
        node = CleanUp.later(Numbers.start(files.folder().resolve("node1.conf")));
    }

    private static ExportedTable table(Kind kind) throws SQLException {
        return kind == Kind.H2 ? ExportedTable.inH2() : ExportedTable.in(postgres);
    }

    private static JdbcExporter.Builder<Numbers.Item> exporter(ExportedTable table, Callable<Connection> database) {
        return JdbcExporter.builder(node, database, table.name(), Numbers.EVENTS::decode)
                .topics(table.name());
    }

    private static <T> T proxy(Class<T> type, InvocationHandler calls) {
        InvocationHandler unwrapped = (proxy, method, arguments) -> {
            try {
                return calls.invoke(proxy, method, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        return type.cast(Proxy.newProxyInstance(Numbers.class.getClassLoader(), new Class<?>[] {type}, unwrapped));
    }

    @ParameterizedTest
    @EnumSource
    void itStopsAtAnEventThatFailsInABatchAndGoesOnOnceThatIsFixed(Kind kind) throws SQLException {
        ExportedTable table = table(kind);
        table.sql("alter table items add constraint unlucky check (number <> 137)");
        long index = table.publish(node, 1, 200);
        JdbcExporter exporter = table.export(node);

        assertThat(awaitFailure(exporter, "the event at index " + index)).hasMessageMatching("(?is).*unlucky.*");
        table.awaitNumbers(136);

        table.sql("alter table items drop constraint unlucky");
        table.awaitNumbers(200);
        await().until(() -> exporter.failure().isEmpty());
    }

    @Test
    void anOperatorCanSkipAnEventThatFailsInTheDecoderOrTheHandler() throws SQLException {
        ExportedTable table = ExportedTable.inH2();
        table.publish(node, 1, 9);
        JdbcExporter exporter = CleanUp.later(JdbcExporter.builder(node, table::connect, table.name(), event -> {
                    Numbers.Item item = Numbers.EVENTS.decode(event);
                    assertThat(event.topic()).isEqualTo(table.name());
                    if (item.number() == 3) {
                        throw new IllegalArgumentException("undecodable");
                    }
                    return item;
                })
                .topics(table.name())
                .start((sql, item) -> {
                    ExportedTable.insert(sql, item);
                    if (item.number() == 6) {
                        throw new AssertionError("a bug");
                    }
                }));

        Throwable undecodable = awaitFailure(exporter, "undecodable");
        table.awaitNumbers(2);
        table.resumeAsAdvisedBy(undecodable);
        table.resumeAsAdvisedBy(awaitFailure(exporter, "a bug"));

        table.awaitNumbers(IntStream.of(1, 2, 4, 5, 7, 8, 9));
    }

    @ParameterizedTest
    @EnumSource
    void aCommitWithAnUnknownOutcomeLosesAndRepeatsNothing(Kind kind) throws SQLException {
        ExportedTable table = table(kind);
        AtomicReference<String> fault = new AtomicReference<>("");
        AtomicBoolean hasEvents = new AtomicBoolean();
        Callable<Connection> database = () -> {
            Connection real = table.connect();
            return proxy(Connection.class, (_, method, arguments) -> {
                String now = method.getName().equals("commit") && hasEvents.getAndSet(false) ? fault.getAndSet("") : "";
                if (now.isEmpty()) {
                    return method.invoke(real, arguments);
                }
                if (now.contains("committed")) {
                    real.commit();
                }
                if (now.contains("broken")) {
                    real.rollback();
                    real.close();
                }
                throw new SQLException(now);
            });
        };
        CleanUp.later(exporter(table, database).start((sql, item) -> {
            hasEvents.set(true);
            ExportedTable.insert(sql, item);
        }));

        int last = 0;
        for (String each : List.of("committed", "lost", "committed and broken", "lost and broken", "")) {
            fault.set(each);
            table.publish(node, last + 1, last + 10);
            last += 10;
            table.awaitNumbers(last);
            assertThat(fault).hasValue("");
        }
    }

    @ParameterizedTest
    @EnumSource
    void statementsKeepTheirOrderAndNamesStayText(Kind kind) throws SQLException {
        ExportedTable table = table(kind);
        table.sql("create table latest (text varchar primary key, number int)");
        table.sql("create table copies (number int)");
        String name = "Jörg'); drop table items; -- ? {0} %s";
        Numbers.submit(node, new Numbers.Range(table.name(), 1, 5, name));
        CleanUp.later(table.exporter(node).start((sql, item) -> {
            sql.update("delete from latest where text = ?", item.text());
            sql.update("insert into latest values (?, ?)", item.text(), item.number());
            try (Connection connection = sql.connection();
                    Statement statement = connection.createStatement()) {
                statement.execute("insert into copies select number from latest");
            }
            sql.updateUnordered("insert into copies values (?)", (Object) null);
            sql.updateUnordered(ExportedTable.INSERT, sql.clusterTimeMs(), item.number(), sql.topic());
        }));

        table.awaitNumbers(5);
        assertThat(table.sql("select * from latest")).containsExactly(name + " 5");
        assertThat(table.sql("select count(*), sum(number) from copies")).containsExactly("10 15");
        assertThat(table.sql("select distinct text from items where log_index > 1e12"))
                .containsExactly(table.name());
    }

    @Test
    void aHandlerCannotEndItsTransactionOrHideItsFailure() throws SQLException {
        ExportedTable table = table(Kind.POSTGRES);
        List<Transaction.Handler<Numbers.Item>> mistakes = List.of(
                (sql, _) -> sql.connection().commit(),
                (sql, _) -> sql.connection().createStatement().execute("rollback"),
                (sql, _) -> sql.update(ExportedTable.INSERT, 1),
                (sql, _) -> assertThatThrownBy(
                        () -> sql.connection().createStatement().execute("select 1 / 0")),
                (sql, _) -> {
                    sql.update("insert into nowhere values (1)");
                    assertThatThrownBy(() -> sql.connection().getSchema());
                });
        table.publish(node, 1, 3);

        for (var mistake : mistakes) {
            try (JdbcExporter exporter = table.exporter(node).start((sql, item) -> {
                ExportedTable.insert(sql, item);
                if (item.number() == 2) {
                    mistake.handle(sql, item);
                }
            })) {
                awaitFailure(exporter, "the event at index");
                table.awaitNumbers(1);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPooledConnectionComesBackAsItWas(Kind kind) throws SQLException {
        ExportedTable table = table(kind);
        Connection pooled = CleanUp.later(table.connect());
        AtomicInteger borrowed = new AtomicInteger();
        DataSource pool = proxy(DataSource.class, (_, _, _) -> {
            borrowed.incrementAndGet();
            return proxy(
                    Connection.class,
                    (_, method, arguments) -> method.getName().equals("close")
                            ? borrowed.decrementAndGet()
                            : method.invoke(pooled, arguments));
        });
        for (int number = 1; number <= 2; number++) {
            pooled.setAutoCommit(number == 1);
            table.publish(node, number, number);
            try (JdbcExporter _ = JdbcExporter.builder(node, pool, table.name(), Numbers.EVENTS::decode)
                    .topics(table.name())
                    .start(ExportedTable::insert)) {
                table.awaitNumbers(number);
            }

            assertThat(borrowed).hasValue(0);
            assertThat(pooled.getAutoCommit()).isEqualTo(number == 1);
        }
        if (kind == Kind.POSTGRES) {
            var setting = pooled.createStatement().executeQuery("show statement_timeout");
            assertThat(setting.next() ? setting.getString(1) : null).isEqualTo("0");
        }
    }

    @Test
    void itContinuesFromTheCheckpointOfAnExporterOfTheLastReleaseAndNeverFromTheStart() throws SQLException {
        ExportedTable table = table(Kind.POSTGRES);
        table.publish(node, 1, 3);
        try (CommandFeed feed = node.tail(table.name(), 1).topics(table.name())) {
            assertThat(feed.pollTopics(_ -> {}, TIMEOUT)).isEqualTo(3);
            table.sql("insert into items (number) values (1), (2), (3)");
            table.sql("create table trade_export as select '" + feed.checkpoint() + "' as checkpoint");
            feed.commit().join();
        }
        table.publish(node, 4, 5);

        awaitFailure(table.export(node), "balsa_exports has no row");
        table.sql("insert into balsa_exports (name, resume_at) select '" + table.name()
                + "', checkpoint from trade_export");

        table.awaitNumbers(5);
    }

    @Test
    void itsCursorHoldsTheEventsBeforeTheDatabaseHasEverAnswered() throws SQLException {
        ExportedTable table = ExportedTable.inH2();
        Callable<Connection> away = () -> {
            throw new SQLException("away");
        };
        awaitFailure(CleanUp.later(exporter(table, away).start(ExportedTable::insert)), "away");

        await().untilAsserted(() -> assertThat(node.cursors(TIMEOUT).join()).containsEntry(table.name(), 1L));
    }

    @Tag("thorough")
    @Test
    void aBacklogThatTakesLongerThanTheTimeoutIsStored() throws SQLException {
        ExportedTable table = table(Kind.POSTGRES);
        table.sql("alter table items add check (pg_sleep(0.02) is not null)");
        table.publish(node, 1, 200);

        CleanUp.later(table.exporter(node).timeout(Duration.ofSeconds(3)).start(ExportedTable::insert));

        table.awaitNumbers(200);
    }

    @Test
    void wrongArgumentsFailAtOnce() throws SQLException {
        ExportedTable table = ExportedTable.inH2();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JdbcExporter.builder(node, table::connect, "a b", Numbers.EVENTS::decode));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> table.exporter(node).topics().start(ExportedTable::insert))
                .withMessageContaining("topic");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> table.exporter(node).timeout(Duration.ZERO));
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource
    void aTakeoverWaitsForTheTransactionOfTheOldExporter(Kind kind) throws SQLException {
        ExportedTable table = table(kind);
        CompletableFuture<Void> inside = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        AtomicInteger byOld = new AtomicInteger();
        table.publish(node, 1, 10);
        JdbcExporter old = CleanUp.later(table.exporter(node).start((sql, item) -> {
            byOld.incrementAndGet();
            ExportedTable.insert(sql, item);
            sql.connection().getSchema();
            inside.complete(null);
            released.join();
        }));
        inside.join();
        List<String> holder = table.sql("select holder from balsa_exports");
        table.export(node);
        String waiting = kind == Kind.H2
                ? "select 1 from information_schema.sessions where blocker_id is not null"
                : "select 1 from pg_locks where not granted";
        await().until(() -> !table.sql(waiting).isEmpty());

        released.complete(null);
        await().until(() -> !table.sql("select holder from balsa_exports").equals(holder));
        // Without events too, it shows that it is alive.
        String revision = table.sql("select revision from balsa_exports").getFirst();
        await().until(() -> !table.sql("select 1 from balsa_exports where revision > 1 + " + revision)
                .isEmpty());
        table.publish(node, 11, 20);

        table.awaitNumbers(20);
        assertThat(byOld).hasValueBetween(1, 10);
        assertThat(old.failure()).isEmpty();
    }

    @Tag("thorough")
    @Test
    void postgresDropsTheLocksOfAnExporterThatIsFrozenInATransaction() throws SQLException {
        ExportedTable table = table(Kind.POSTGRES);
        CompletableFuture<Void> inside = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        table.publish(node, 1, 10);
        JdbcExporter frozen = table.exporter(node)
                .timeout(Duration.ofSeconds(3))
                .start((sql, item) -> {
                    ExportedTable.insert(sql, item);
                    sql.connection().getSchema();
                    inside.complete(null);
                    released.join();
                });
        try (frozen) {
            inside.join();
            table.export(node);
            table.awaitNumbers(10);
        } finally {
            released.complete(null);
        }
        table.publish(node, 11, 20);
        table.awaitNumbers(20);
    }

    @Tag("thorough")
    @Test
    void itGivesUpAConnectionThatHangs() throws Exception {
        ExportedTable table = table(Kind.POSTGRES);
        table.publish(node, 1, 10);
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            var url = new AtomicReference<>(
                    "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/x?sslmode=disable");
            JdbcExporter exporter = CleanUp.later(exporter(table, () -> DriverManager.getConnection(url.get()))
                    .timeout(Duration.ofSeconds(2))
                    .start(ExportedTable::insert));
            try (Socket first = silent.accept()) {
                assertThat(awaitFailure(exporter, "has waited")).isInstanceOf(SQLTimeoutException.class);
                first.setSoTimeout((int) TIMEOUT.toMillis());
                assertThat(first.getInputStream().readAllBytes()).isNotEmpty();
            }
            url.set(table.url());
            table.awaitNumbers(10);
        }
    }
}
