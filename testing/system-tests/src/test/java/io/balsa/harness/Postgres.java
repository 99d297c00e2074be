package io.balsa.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A new PostgreSQL server on a free loopback port, which ends with the test. The test is skipped if none is installed. */
public final class Postgres {
    private static final Path DEBIAN = Path.of("/usr/lib/postgresql");
    private static final String USER = "postgres";

    private Postgres() {}

    /**
     * @param directory empty
     * @return the JDBC URL
     */
    public static String start(Path directory) throws IOException {
        Optional<Path> server = findServer();
        assumeTrue(server.isPresent(), "postgres is not installed");
        Path data = Files.createDirectory(directory.resolve("postgres"));
        List<String> asUser = List.of();
        // It refuses to run as root.
        if (System.getProperty("user.name").equals("root")) {
            asUser = List.of("setpriv", "--reuid", USER, "--regid", USER, "--clear-groups");
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
            Files.setOwner(
                    data, data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
        }
        Path initdb = server.orElseThrow().resolveSibling("initdb");
        Program.of(asUser, initdb, "--no-sync", "--no-locale", "--auth=trust", "--username", USER, data)
                .in(data)
                .run(0);
        int port = FreePorts.tcp(1).getFirst();
        Program.of(asUser, server.orElseThrow(), "-D", data, "-h", "127.0.0.1", "-p", port, "-k", data, "-F")
                .in(data)
                .started()
                .awaitOutput("ready to accept connections");
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=" + USER + "&reWriteBatchedInserts=true";
    }

    private static Optional<Path> findServer() throws IOException {
        if (!Files.isDirectory(DEBIAN)) {
            return Program.find("postgres");
        }
        try (Stream<Path> versions = Files.list(DEBIAN)) {
            return versions.map(version -> version.resolve("bin/postgres"))
                    .filter(Files::isExecutable)
                    .max(Comparator.naturalOrder());
        }
    }
}
