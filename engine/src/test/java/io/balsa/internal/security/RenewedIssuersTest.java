package io.balsa.internal.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.internal.security.TestCertificates.Issued;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files and peers that have several certificates of one issuer. */
class RenewedIssuersTest {
    private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final Path directory;
    private final TestCertificates root;
    private final TestCertificates intermediate;
    private final Issued member;
    private final String leaf;
    private final String expired;
    private final String valid;

    RenewedIssuersTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        root = new TestCertificates(directory, "a");
        intermediate = new TestCertificates(directory, "a");
        member = intermediate.member(1).trust(root);
        leaf = Files.readString(member.certificate());
        expired = root.certify(intermediate, day(-9), day(-1));
        valid = root.certify(intermediate, day(-2), day(30));
    }

    private Instant day(int days) {
        return now.plus(days, ChronoUnit.DAYS);
    }

    private Credentials.View load(String certificates) {
        TestCertificates.write(member.certificate(), certificates);
        return Credentials.load(member.config("require"));
    }

    private static Certificate[] parse(String certificates) throws GeneralSecurityException {
        return new Pem(certificates.getBytes(US_ASCII)).certificates().toArray(Certificate[]::new);
    }

    /** The other is expired, expires sooner, is not valid yet, or is cross-signed by an unknown or an expired root. */
    private List<String> filesWithAnotherIntermediate() {
        TestCertificates oldRoot = new TestCertificates(directory, "a", day(-1));
        member.trust(oldRoot, root);
        return List.of(
                        expired,
                        root.certify(intermediate, day(-9), day(1)),
                        root.certify(intermediate, day(20), day(90)),
                        new TestCertificates(directory, "a").certify(intermediate, day(-1), day(90)),
                        oldRoot.certify(intermediate, day(-9), day(90)))
                .stream()
                .flatMap(other -> List.of(leaf + other + valid, leaf + valid + other).stream())
                .toList();
    }

    @Test
    void onlyTheBestIntermediateOfAFileIsPresented() throws GeneralSecurityException {
        for (String file : filesWithAnotherIntermediate()) {
            Credentials.View view = load(file);

            assertThat(view.problem()).isNull();
            assertThat(view.chain().toArray()).isEqualTo(parse(leaf + valid));
            assertThat(view.expiry()).isEqualTo(day(30));
        }
    }

    @Test
    void aPeerMayPresentTheWholeFileAsOpensslDoes() throws GeneralSecurityException {
        for (String file : filesWithAnotherIntermediate()) {
            assertThat(load(leaf + valid).verify(parse(file))).isEqualTo(new CertificateName.Member("a", 1));
        }
    }

    @Test
    void anExpiredIntermediateWithoutATrustedRenewalIsRefused() {
        String untrusted = new TestCertificates(directory, "a").certify(intermediate, day(-1), day(90));
        Credentials.View view = load(leaf + untrusted + expired);

        assertThat(requireNonNull(view.problem()).message()).contains("intermediate", "expired");
        assertThatThrownBy(() -> view.verify(parse(leaf + untrusted + expired))).hasMessageContaining("expired");
    }

    @Test
    void aRenewedRootThatIsNotValidYetDoesNotDisplaceThePresentOne() throws IOException {
        String renewal = root.certify(root, day(1), day(9_000));
        TestCertificates.write(member.authorities(), renewal + Files.readString(member.authorities()));

        assertThat(load(leaf + valid).problem()).isNull();
    }

    @Test
    void aRenewalIsPresentedOnceItBecomesValid() {
        load(leaf + valid + root.certify(intermediate, Instant.now().plusSeconds(2), day(90)));

        try (Credentials credentials = Credentials.open(member.config("require"))) {
            await().until(() -> day(90).equals(credentials.current().expiry()));
        }
    }
}
