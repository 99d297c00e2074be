package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.internal.security.Credentials;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertCommandTest {
    private static final String NODE = """
        balsa.node.id = 1
        balsa.cluster { name = "my_shop", members = [
          { id = 1, address = "db1.example:9001" }, { id = 2, address = "[fd00::2]:9001" } ] }
        """;

    @TempDir
    private Path folder;

    private Path certs;

    @BeforeEach
    void writeFile() throws IOException {
        Files.writeString(folder.resolve("node.conf"), NODE);
        certs = folder.resolve("my certs");
    }

    private String cert(String... more) {
        Stream<String> usual =
                Stream.of("cert", "--config", folder.resolve("node.conf").toString(), "--dir", certs.toString());
        return Operator.run(Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
    }

    private static String printedFor(String holder, String output) {
        int start = output.indexOf("# For " + holder);
        assertThat(start).as(output).isNotNegative();
        return output.substring(start, output.indexOf("}\n", start) + 2);
    }

    private static Credentials.View memberOne(String output) {
        return Credentials.load(BalsaConfig.parse(NODE + printedFor("member 1", output), "node.conf"));
    }

    private static String verify(Credentials.View member, String client, String output) throws CertificateException {
        Credentials.View keys =
                Credentials.load(AeronConfig.of(printedFor(client, output)).security());
        return member.verify(keys.chain().toArray(Certificate[]::new)).toString();
    }

    @Tag("thorough")
    @Test
    void oneRunMakesEverythingAndPrintsLinesThatWork() throws IOException, CertificateException {
        String output = cert("--member", "1=*.db.example,10.0.0.1", "--client", "shop:write");
        Credentials.View member = memberOne(output);
        assertThat(member.problem()).isNull();
        assertThat(member.chain().getFirst().getSubjectAlternativeNames().stream()
                        .map(name -> "" + name.get(1)))
                .contains("db1.example", "*.db.example", "10.0.0.1", "localhost", "127.0.0.1");
        assertThat(verify(member, "client admin", output)).isEqualTo("client admin (operate) of cluster my_shop");
        assertThat(verify(member, "client shop", output)).isEqualTo("client shop (write) of cluster my_shop");
        for (String key : List.of("ca.key", "member-1.key", "member-2.key", "admin.key", "shop.key")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(certs.resolve(key))))
                    .isEqualTo("rw-------");
        }
        assertThat(output).doesNotContain("PRIVATE KEY");

        String check = "openssl verify -x509_strict -purpose sslserver -verify_ip fd00::2 -CAfile ca.pem member-2.pem";
        assertThat(Program.of("sh", "-c", check).in(certs).run(0)).isEqualTo("member-2.pem: OK\n");
    }

    @Test
    void laterRunsAddAndRenewUnderTheSameAuthority() throws CertificateException {
        Credentials.View member = memberOne(cert("--authority-days", "10"));
        assertThat(member.chain().getFirst().getNotAfter())
                .isEqualTo(member.authorities().getFirst().getNotAfter());

        String added = cert("--client", "prometheus:read", "--member", "7");
        assertThat(added).contains("member 7").doesNotContain("member 1", "client admin");
        assertThat(verify(member, "client prometheus", added)).contains("(read)");

        Credentials.View renewed =
                memberOne(cert("--out", folder.resolve("renewed").toString()));
        assertThat(renewed.chain()).isNotEqualTo(member.chain());
        assertThat(renewed.authorities()).isEqualTo(member.authorities());
    }

    @Test
    void writesAllOrNothingAndReplacesNothing() throws IOException {
        cert();
        String key = Files.readString(certs.resolve("admin.key"));
        assertThat(cert()).contains("member-1.pem exists, so nothing was written");
        assertThat(cert("--client", "new:read", "--client", "admin:read")).contains("admin.pem exists");
        assertThat(certs.resolve("new.pem")).doesNotExist();
        assertThat(certs.resolve("admin.key")).hasContent(key);

        Files.delete(certs.resolve("ca.key"));
        assertThat(cert("--client", "new:read")).contains("ca.key is missing");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --client shop                     | NAME:read, NAME:write or NAME:operate
        --client ../shop:read             | NAME:read
        --client member-3:read            | is reserved
        --client a:read --client a:write  | would be written twice
        --member 0                        | --member is an id
        --member 4=db4:9001               | write it without a port
        --days 0                          | --days is 1 to
        """)
    void badInputWritesNothing(String arguments, String message) {
        assertThat(cert(arguments.split(" ", -1))).contains(message);
        assertThat(certs).doesNotExist();
    }
}
