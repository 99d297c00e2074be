package io.balsa.benchmarks.engine;

import io.balsa.api.Identity;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.internal.security.CertificateName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An authority and certificates for one run with TLS, in a folder of the run's directory. */
public final class TemporaryCertificates {
    private static final String FOLDER = "certificates";
    private static final Duration VALIDITY = Duration.ofDays(365);

    private TemporaryCertificates() {}

    /** Issues certificates for the members and the client, and returns the line for {@link ClusterSettings#overrides}. */
    public static String issue(Path directory, int members) throws IOException {
        List<CertificateName> holders = new ArrayList<>();
        holders.add(
                new CertificateName.Client(ClusterSettings.CLUSTER_NAME, new Identity("load", Identity.Role.OPERATE)));
        for (int id = 1; id <= members; id++) {
            holders.add(new CertificateName.Member(ClusterSettings.CLUSTER_NAME, id));
        }
        Path folder = directory.resolve(FOLDER);
        List<CertificateFiles.Request> requests = holders.stream()
                .map(holder -> new CertificateFiles.Request(holder, List.of()))
                .toList();
        new CertificateFiles(folder, folder).issue(requests, VALIDITY, VALIDITY.multipliedBy(2));
        return "tls = " + folder;
    }

    /** The files that one member needs, by name; empty if none were issued. */
    public static Map<String, String> read(Path directory, int id) throws IOException {
        Map<String, String> files = new TreeMap<>();
        Path folder = directory.resolve(FOLDER);
        if (Files.isDirectory(folder)) {
            for (String name : List.of("ca.pem", "member-" + id + ".pem", "member-" + id + ".key")) {
                files.put(name, Files.readString(folder.resolve(name)));
            }
        }
        return files;
    }

    /** Writes what {@link #read} returned into another run's directory. */
    public static void write(Path directory, Map<String, String> files) throws IOException {
        Path folder = Files.createDirectories(directory.resolve(FOLDER));
        for (Map.Entry<String, String> file : files.entrySet()) {
            // A temporary file is readable only by its owner, as a key must be.
            Path written = Files.writeString(Files.createTempFile(folder, "", ""), file.getValue());
            Files.move(written, folder.resolve(file.getKey()));
        }
    }
}
