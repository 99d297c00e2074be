package io.balsa.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** A new SQL server on a free loopback port, which ends with the test. A test of PostgreSQL is skipped if none is installed. */
public final class Database {
    private static final Path DEBIAN = Path.of("/usr/lib/postgresql");
    private static final String USER = "postgres";

    private final String url;
    private final Program server;
    private final Runnable stop;

    public enum Kind {
        POSTGRES,
        H2
    }

    private Database(String url, Program server, Runnable stop) {
        this.url = url;
        this.server = server;
        this.stop = stop;
        CleanUp.later(this::stop);
        start();
    }

    /** @param directory a temporary one */
    public static Database start(Kind kind, Path directory) throws IOException {
        Path data = Files.createDirectory(directory.resolve("database"));
        int port = FreePorts.tcp(1).getFirst();
        return kind == Kind.POSTGRES ? postgres(data, port) : h2(data, port);
    }

    private static Database h2(Path data, int port) {
        List<Object> options = List.of("-tcp", "-tcpPort", port, "-ifNotExists", "-baseDir", data);
        Program server = Program.java(List.of("-Dh2.bindAddress=127.0.0.1"), org.h2.tools.Server.class, options);
        return new Database("jdbc:h2:tcp://127.0.0.1:" + port + "/./test;DB_CLOSE_DELAY=-1", server, server::close);
    }

    private static Database postgres(Path data, int port) throws IOException {
        Optional<Path> found = findPostgres();
        assumeTrue(found.isPresent(), "postgres is not installed");
        Path postgres = found.orElseThrow();
        List<String> asUser = List.of();
        // It refuses to run as root.
        if (System.getProperty("user.name").equals("root")) {
            asUser = List.of("setpriv", "--reuid", USER, "--regid", USER, "--clear-groups");
            Files.setPosixFilePermissions(data.resolve(".."), PosixFilePermissions.fromString("rwx--x--x"));
            Files.setOwner(
                    data, data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
        }
        List<String> options = List.of("--no-sync", "--no-locale", "--encoding=UTF8", "--auth=trust", "-U", USER);
        Program.of(asUser, postgres.resolveSibling("initdb"), options, data)
                .in(data)
                .run(0);
        Program server = Program.of(asUser, postgres, "-D", data, "-h", "127.0.0.1", "-p", port, "-k", data, "-F");
        Program crash = Program.of(asUser, postgres.resolveSibling("pg_ctl"), "stop", "-m", "immediate", "-D", data);
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=" + USER + "&reWriteBatchedInserts=true";
        return new Database(url, server.in(data), () -> crash.in(data).run(0));
    }

    private static Optional<Path> findPostgres() throws IOException {
        if (!Files.isDirectory(DEBIAN)) {
            return Program.find("postgres");
        }
        try (Stream<Path> versions = Files.list(DEBIAN)) {
            return versions.map(version -> version.resolve("bin/postgres"))
                    .filter(Files::isExecutable)
                    .max(Comparator.naturalOrder());
        }
    }

    public String url() {
        return url;
    }

    /** Starts it again after {@link #stop}, and waits until it answers. */
    public void start() {
        server.started().await("the first connection", () -> {
            try {
                return rows(url, "select 1").size() == 1;
            } catch (SQLException e) {
                return false;
            }
        });
    }

    /** Breaks all connections. */
    public void stop() {
        if (server.isRunning()) {
            stop.run();
            server.close();
        }
    }

    /** Runs SQL on a new connection. @return each row of its result, if any, with spaces between the columns */
    public static List<String> rows(String url, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet result = statement.execute(sql) ? statement.getResultSet() : null) {
            while (result != null && result.next()) {
                StringJoiner row = new StringJoiner(" ");
                for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                    row.add(result.getString(column));
                }
                rows.add(row.toString());
            }
        }
        return rows;
    }
}
