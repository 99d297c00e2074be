package io.balsa.internal.security;

import io.balsa.api.Identity;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** An authority for tests. Each certificate gets a directory of its own, and is also valid for localhost, 127.0.0.1 and ::1. */
public final class TestCertificates {
    private static final AtomicLong SERIAL = new AtomicLong();
    private static final Duration YEAR = Duration.ofDays(365);

    private final Path directory;
    private final String cluster;
    private final X500Name name = new X500Name("CN=test authority " + SERIAL.incrementAndGet());
    private final KeyPair keys = newKeys();
    private final String pem;

    /** A new authority for a cluster. Several may share a directory. */
    public TestCertificates(Path directory, String cluster) {
        this(directory, cluster, Instant.now().plus(YEAR.multipliedBy(10)));
    }

    /** A new authority that expires at this time. */
    public TestCertificates(Path directory, String cluster, Instant until) {
        this.directory = directory;
        this.cluster = cluster;
        pem = sign(name, keys, Instant.now().minus(YEAR), until, null);
    }

    /** A PEM certificate for the name and key of an authority, which makes it an intermediate of this one. */
    String certify(TestCertificates authority, Instant from, Instant until) {
        return sign(authority.name, authority.keys, from, until, null);
    }

    public Issued member(int id) {
        return issue(
                new CertificateName.Member(cluster, id).uri(), Instant.now().plus(YEAR));
    }

    public Issued client(String client, Identity.Role role) {
        return issue(
                new CertificateName.Client(cluster, new Identity(client, role)).uri(),
                Instant.now().plus(YEAR));
    }

    public Issued expiredMember(int id) {
        return issue(
                new CertificateName.Member(cluster, id).uri(), Instant.now().minusSeconds(3600));
    }

    public Issued expiredClient(String client, Identity.Role role) {
        return issue(
                new CertificateName.Client(cluster, new Identity(client, role)).uri(),
                Instant.now().minusSeconds(3600));
    }

    /** A certificate with any URI, which trusts this authority alone. */
    public Issued issue(String uri, Instant until) {
        try {
            Path own = Files.createTempDirectory(Files.createDirectories(directory), "tls");
            Issued issued = new Issued(own.resolve("tls.crt"), own.resolve("tls.key"), own.resolve("ca.crt"));
            KeyPair pair = newKeys();
            GeneralNames names = new GeneralNames(new GeneralName[] {
                new GeneralName(GeneralName.uniformResourceIdentifier, uri),
                new GeneralName(GeneralName.dNSName, "localhost"),
                new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
                new GeneralName(GeneralName.iPAddress, "::1")
            });
            write(
                    issued.certificate(),
                    sign(new X500Name("CN=test"), pair, Instant.now().minus(YEAR), until, names));
            write(issued.key(), pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
            return issued.trust(this);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The PEM files of one member or client. */
    public record Issued(Path certificate, Path key, Path authorities) {
        /** The lines of a configuration with these files, which are checked every 20 ms. */
        public String hocon(String mode) {
            return "\nbalsa.security { mode = " + mode + ", certificate = \"" + certificate + "\", key = \"" + key
                    + "\", authorities = \"" + authorities + "\", reload-every = 20ms }\n";
        }

        public SecurityConfig config(String mode) {
            String node = "balsa { node.id = 1, cluster { name = a, members = [{ id = 1, address = \"a:1\" }] } }";
            return BalsaConfig.parse(node + hocon(mode), "test").section(SecurityConfig.class);
        }

        /** A context with these files as they are now. */
        public SSLContext context() {
            return Credentials.load(config("require")).context();
        }

        /** Replaces the file of authorities. */
        public Issued trust(TestCertificates... trusted) {
            StringBuilder all = new StringBuilder();
            for (TestCertificates authority : trusted) {
                all.append(authority.pem);
            }
            write(authorities, all.toString());
            return this;
        }

        /** Replaces certificate and key with those of the other, and keeps the authorities. */
        public Issued replaceWith(Issued other) {
            try {
                write(certificate, Files.readString(other.certificate));
                write(key, Files.readString(other.key));
                return this;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Replaces a file atomically. */
    public static void write(Path file, String text) {
        try {
            Path draft = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), text);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param names null for an authority */
    private String sign(X500Name subject, KeyPair pair, Instant from, Instant until, @Nullable GeneralNames names) {
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                name,
                BigInteger.valueOf(SERIAL.incrementAndGet()),
                Date.from(from),
                Date.from(until),
                subject,
                pair.getPublic());
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(names == null));
            if (names != null) {
                builder.addExtension(Extension.subjectAlternativeName, false, names);
            }
            return pem(
                    "CERTIFICATE",
                    builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                            .getEncoded());
        } catch (IOException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String pem(String type, byte[] der) {
        return "-----BEGIN " + type + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + type + "-----\n";
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
