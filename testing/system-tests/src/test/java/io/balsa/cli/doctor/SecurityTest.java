package io.balsa.cli.doctor;

import static io.balsa.cli.doctor.Finding.Grade.FAIL;
import static io.balsa.cli.doctor.Finding.Grade.OK;
import static io.balsa.cli.doctor.Finding.Grade.WARN;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecurityTest {
    @TempDir
    private Path folder;

    private static Security of(String hocon) {
        String node = "balsa { node.id = 1, cluster { name = c, members = [{ id = 1, address = \"127.0.0.1:1\" }] } }";
        return new Security(BalsaConfig.parse(node, "test").with(hocon));
    }

    private static void assertFinds(Finding finding, Finding.Grade grade, String text) {
        assertThat(finding.found()).contains(text);
        assertThat(finding.grade()).isEqualTo(grade);
    }

    private static Finding certificate(Issued issued, String permissions) throws IOException {
        Files.setPosixFilePermissions(issued.key(), PosixFilePermissions.fromString(permissions));
        return of(issued.hocon("require")).certificate();
    }

    @Test
    void warnsOfPlainTextBeyondLoopback() {
        Issued own = new TestCertificates(folder, "c").member(1);
        String open = "balsa.server.address = \"0.0.0.0\"\nbalsa.transport.udp.bind-address = \"0.0.0.0\"";
        assertFinds(of("").exposure(), OK, "all ports are on loopback");
        assertFinds(of(open).exposure(), FAIL, "does not start: the Raft port would listen on 0.0.0.0:1");
        assertFinds(of(open + own.hocon("off")).exposure(), WARN, "the Raft port (0.0.0.0), the Redis port (0.0.0.0)");
        assertFinds(of("balsa.admin.address = \"::\"" + own.hocon("prefer")).exposure(), WARN, "the admin port");
        assertFinds(of(open + own.hocon("require")).exposure(), OK, "required");
    }

    @Test
    void reportsCertificatesThatFailOrSoonWill() throws IOException {
        TestCertificates authority = new TestCertificates(folder, "c");
        Instant soon = Instant.now().plus(Duration.ofDays(20));
        String secret = "rw-------";
        assertFinds(of("").certificate(), OK, "not in use");
        assertFinds(certificate(authority.member(1), secret), OK, "of member 1 of cluster c, valid until");
        assertFinds(certificate(authority.member(1), "rw-r--r--"), WARN, "every user may read its key");
        assertFinds(certificate(authority.issue("balsa://c/member/1", soon), secret), WARN, "expires at");
        assertFinds(certificate(new TestCertificates(folder, "c", soon).member(1), secret), WARN, "its authority");
        assertFinds(certificate(authority.expiredMember(1), secret), FAIL, "expired");
        assertFinds(certificate(authority.member(2), secret), FAIL, "wrong id");
    }
}
