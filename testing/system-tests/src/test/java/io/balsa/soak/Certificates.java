package io.balsa.soak;

import io.balsa.api.Identity;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.internal.security.CertificateName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The certificates of all processes. They expire during a long run, so a process that misses a renewal is locked out. */
final class Certificates {
    static final String CLUSTER = "soak";
    static final CertificateName CLIENT =
            new CertificateName.Client(CLUSTER, new Identity("shop", Identity.Role.WRITE));
    static final CertificateName OPERATOR =
            new CertificateName.Client(CLUSTER, new Identity("admin", Identity.Role.OPERATE));

    private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3650);

    private final CertificateFiles files;
    private final Duration validity;
    private long renewedNs = System.nanoTime();

    Certificates(Path directory, Duration validity) throws IOException {
        this.files = new CertificateFiles(directory, directory);
        this.validity = validity;
        issue(CLIENT);
        issue(OPERATOR);
    }

    static CertificateName member(int id) {
        return new CertificateName.Member(CLUSTER, id);
    }

    /** Replaces the holder's files, if it has any. Returns when the new certificate expires. */
    Instant issue(CertificateName holder) throws IOException {
        CertificateFiles.Written written = new CertificateFiles(
                        files.directory(), files.directory().resolve("new"))
                .issue(List.of(new CertificateFiles.Request(holder, List.of())), validity, AUTHORITY_VALIDITY)
                .getLast();
        Files.move(written.certificate(), files.certificate(holder), StandardCopyOption.ATOMIC_MOVE);
        Files.move(written.key(), files.key(holder), StandardCopyOption.ATOMIC_MOVE);
        return written.expiry();
    }

    void renewClients() throws IOException {
        renewedNs = System.nanoTime();
        issue(CLIENT);
        issue(OPERATOR);
    }

    boolean areDue() {
        return Waits.since(renewedNs).compareTo(validity.dividedBy(2)) > 0;
    }

    String settings(CertificateName holder) {
        return files.settings(holder, "require");
    }

    /** For a {@code balsa} command. */
    List<Object> operatorOptions() {
        return List.of(
                "--cacert", files.authority(), "--cert", files.certificate(OPERATOR), "--key", files.key(OPERATOR));
    }
}
