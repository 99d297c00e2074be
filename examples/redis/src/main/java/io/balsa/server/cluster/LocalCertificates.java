package io.balsa.server.cluster;

import io.balsa.api.Identity;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.cli.client.ClientTls;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.Credentials;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The authority of a secure {@link LocalCluster}, and the certificate of its operator. */
final class LocalCertificates {
    private static final Duration VALIDITY = Duration.ofDays(365);

    private final CertificateFiles files;
    private final CertificateName admin;
    private final ClientTls tls;

    LocalCertificates(Path directory, String cluster) throws IOException {
        files = new CertificateFiles(directory, directory);
        admin = new CertificateName.Client(cluster, new Identity("admin", Identity.Role.OPERATE));
        SecurityConfig config = AeronConfig.of(issue(admin)).security();
        tls = new ClientTls(Credentials.load(config), cluster);
    }

    /** Issues a member's certificate, and returns the lines for its configuration. */
    String addMember(int id) throws IOException {
        return issue(new CertificateName.Member(admin.cluster(), id));
    }

    private String issue(CertificateName holder) throws IOException {
        files.issue(List.of(new CertificateFiles.Request(holder, List.of())), VALIDITY, VALIDITY.multipliedBy(2));
        return files.settings(holder, "require");
    }

    ClientTls tls() {
        return tls;
    }

    String options() {
        return files.options(admin);
    }
}
