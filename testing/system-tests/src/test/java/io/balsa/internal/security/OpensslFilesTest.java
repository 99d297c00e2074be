package io.balsa.internal.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files written by the {@code openssl} command of OpenSSL 3, also arranged as cert-manager and Vault deliver them. */
@Tag("thorough")
class OpensslFilesTest {
    private static final String SCRIPT = """
        set -e
        P='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
        openssl req -x509 $P -subj /CN=other -keyout other.key -out other.crt
        openssl req -x509 $P -subj /CN=root -keyout root.key -out root.crt
        openssl req -x509 $P -subj /CN=middle -keyout middle.key -out middle.crt -CA root.crt -CAkey root.key
        cat other.crt root.crt > ca.crt
        printf 'pass wörd\\n' > password
        openssl genrsa -traditional -out rsa.key 2048
        openssl ecparam -name prime256v1 -genkey -out ec.key
        openssl ecparam -name secp384r1 -genkey -noout -out ec384.key
        openssl genpkey -algorithm ed25519 -out ed.key
        leaf() {
          openssl req -x509 -key $1.key -subj /CN=$1 -CA middle.crt -CAkey middle.key -out $2.leaf \\
            -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=$3 \\
            -addext subjectAltName=URI:spiffe://c/x,URI:balsa://c/member/1
          cat $2.leaf middle.crt > $2.crt
        }
        for k in rsa ec ec384 ed; do leaf $k $k serverAuth,clientAuth; done
        leaf ec server-only serverAuth
        openssl pkcs8 -topk8 -nocrypt -in rsa.key -out rsa8.key
        openssl pkcs8 -topk8 -in ec.key -passout file:password -out aes.key
        openssl pkcs8 -topk8 -v2 des3 -in rsa.key -passout file:password -out des.key
        openssl pkcs8 -topk8 -v2 aes128 -v2prf hmacWithSHA1 -in ec.key -passout file:password -out sha1.key
        openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES -in ec.key -passout pass:plain -out v1.key
        openssl pkcs8 -topk8 -scrypt -in ec.key -passout file:password -out scrypt.key
        openssl ec -aes256 -in ec.key -passout file:password -out traditional.key
        openssl pkcs12 -export -inkey ec.key -in ec.crt -certfile root.crt -passout pass:plain -out ec.p12
        openssl pkcs12 -export -inkey rsa.key -in rsa.crt -passout pass: -out open.p12
        openssl pkcs12 -export -inkey ec.key -in ec.crt -passout file:password -out unicode.p12
        openssl pkcs12 -export -nokeys -in root.crt -passout pass: -out untrusted.p12
        openssl pkcs12 -in ec.p12 -passin pass:plain -nodes -out bag.pem
        cat root.crt middle.crt ec.leaf ec.key | sed 's/$/\\r/' > reversed.pem
        for f in rsa.key rsa.leaf middle.crt; do printf %s "$(cat $f)"; done > joined.pem
        """;

    @TempDir
    static Path directory;

    @BeforeAll
    static void runOpenssl() throws IOException {
        Files.writeString(directory.resolve("make.sh"), SCRIPT);
        Program.of("sh", "make.sh").in(directory).run(0);
    }

    private static Credentials.View load(String keys) throws IOException {
        String text = "balsa { node.id = 1, cluster { name = c, members = [{ id = 1, address = \"a:1\" }] }\n"
                + "security { mode = require, authorities = ca.crt, " + keys + " } }";
        return Credentials.load(BalsaConfig.load(Files.writeString(directory.resolve("node.conf"), text)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "certificate = rsa.crt, key = rsa.key",
                "certificate = rsa.crt, key = rsa8.key",
                "certificate = ec.crt, key = ec.key",
                "certificate = ec384.crt, key = ec384.key",
                "certificate = ed.crt, key = ed.key",
                "certificate = ec.crt, key = aes.key, password-file = password",
                "certificate = rsa.crt, key = des.key, password = \"pass wörd\"",
                "certificate = ec.crt, key = sha1.key, password-file = password",
                "certificate = ec.crt, key = v1.key, password = plain",
                "certificate = bag.pem",
                "certificate = reversed.pem",
                "certificate = joined.pem",
                "key-store = ec.p12, password = plain",
                "key-store = ec.p12, password = plain, authorities = ec.p12",
                "key-store = unicode.p12, password-file = password",
                "key-store = open.p12"
            })
    void loadsAndShakesHands(String keys) throws IOException {
        Credentials.View view = load(keys);
        assertThat(view.problem()).isNull();
        assertThat(view.chain()).hasSize(2);
        assertThat(Handshakes.between(view, view))
                .isEqualTo(new Handshakes.Result("member 1 of cluster c", "member 1 of cluster c"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        certificate = ec.crt, key = rsa.key                                | does not belong to the certificate
        certificate = rsa.crt, key = ec.key                                | does not belong to the certificate
        certificate = ec.crt, key = middle.key                             | does not belong to the certificate
        certificate = ec.crt                                               | has no PRIVATE KEY block
        certificate = ec.p12                                               | or a PKCS#12 file as key-store
        certificate = "."                                                  | is not a regular file
        certificate = ec.crt, key = aes.key                                | is encrypted; set password
        certificate = ec.crt, key = aes.key, password = wrong              | cannot be decrypted
        certificate = ec.crt, key = scrypt.key, password = any             | openssl pkcs8 -topk8
        certificate = ec.crt, key = traditional.key, password = any        | openssl pkcs8 -topk8
        key-store = ec.p12, password = wrong                               | cannot be decrypted
        key-store = ec.crt                                                 | is not a PKCS#12 file
        key-store = open.p12, authorities = untrusted.p12                  | name a PEM file instead
        key-store = open.p12, authorities = password                       | is neither PEM nor PKCS#12
        """)
    void saysWhatIsWrong(String keys, String message) {
        assertThatThrownBy(() -> load(keys))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("balsa.security.")
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"ec.leaf, append the missing intermediates", "server-only.crt, issue it for client authentication"})
    void knowsThatPeersWillRefuseIt(String certificate, String advice) throws IOException {
        assertThat(String.valueOf(
                        load("key = ec.key, certificate = " + certificate).problem()))
                .contains(advice);
    }
}
