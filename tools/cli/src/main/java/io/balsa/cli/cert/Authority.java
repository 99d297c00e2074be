package io.balsa.cli.cert;

import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.Pem;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.IDN;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** A certificate authority. New keys are ECDSA P-256. */
final class Authority {
    /** Certificates are valid from a little earlier, for machines whose clocks are behind. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    private static final int SERIAL_BITS = 127;
    private static final int MAX_COMMON_NAME = 64;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Pair own;

    /** A certificate and its key. Not a record, whose text form would show the key. */
    static final class Pair {
        private final X509Certificate certificate;
        private final PrivateKey key;

        private Pair(X509Certificate certificate, PrivateKey key) {
            this.certificate = certificate;
            this.key = key;
        }

        Instant expiry() {
            return certificate.getNotAfter().toInstant();
        }

        String certificatePem() throws GeneralSecurityException, IOException {
            return pem("CERTIFICATE", certificate.getEncoded());
        }

        String keyPem() throws IOException {
            return pem("PRIVATE KEY", key.getEncoded());
        }

        private static String pem(String type, byte[] bytes) throws IOException {
            StringWriter text = new StringWriter();
            try (PemWriter writer = new PemWriter(text)) {
                writer.writeObject(new PemObject(type, bytes));
            }
            return text.toString();
        }
    }

    private Authority(Pair own) {
        this.own = own;
    }

    static Authority create(String cluster, Duration validity) throws GeneralSecurityException, IOException {
        KeyPair keys = newKeys();
        // The suffix tells the old and the new authority apart during a rotation.
        X500Name name = name(cluster, "Balsa authority %08x".formatted(RANDOM.nextInt()));
        X509v3CertificateBuilder builder = builder(
                        name, name, keys.getPublic(), Instant.now().plus(validity))
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return new Authority(new Pair(sign(builder, keys.getPrivate()), keys.getPrivate()));
    }

    /**
     * Loads the authority that the key belongs to. The file of certificates may have others too.
     *
     * @throws IllegalArgumentException if the files cannot issue certificates
     */
    static Authority load(Path certificates, Path key) throws IOException {
        Path reading = certificates;
        try {
            List<X509Certificate> all = new Pem(Files.readAllBytes(certificates)).certificates();
            reading = key;
            Pair pair = pairOf(all, new Pem(Files.readAllBytes(key)));
            reading = certificates;
            if (pair.certificate.getBasicConstraints() < 0) {
                throw new IllegalArgumentException("is not the certificate of an authority");
            }
            if (pair.expiry().isBefore(Instant.now())) {
                throw new IllegalArgumentException(
                        "expired at " + pair.expiry() + "; create a new authority in another directory");
            }
            return new Authority(pair);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(reading + " " + e.getMessage(), e);
        }
    }

    private static Pair pairOf(List<X509Certificate> certificates, Pem key) {
        X509Certificate first = certificates.getFirst();
        try {
            return new Pair(first, key.privateKey(first.getPublicKey(), ""));
        } catch (IllegalArgumentException e) {
            if (certificates.size() == 1) {
                throw e;
            }
            return pairOf(certificates.subList(1, certificates.size()), key);
        }
    }

    Pair own() {
        return own;
    }

    /** Issues a certificate, which expires with the authority at the latest. Only a member's is valid for a server. */
    Pair issue(CertificateName holder, List<String> hosts, Duration validity)
            throws GeneralSecurityException, IOException {
        KeyPair keys = newKeys();
        List<GeneralName> names = new ArrayList<>();
        names.add(new GeneralName(GeneralName.uniformResourceIdentifier, holder.uri()));
        hosts.forEach(host -> names.add(hostName(host)));
        KeyPurposeId[] purposes = holder instanceof CertificateName.Member
                ? new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}
                : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
        Instant until = Instant.now().plus(validity);
        JcaX509CertificateHolder issuer = new JcaX509CertificateHolder(own.certificate);
        X509v3CertificateBuilder builder = builder(
                        issuer.getSubject(),
                        name(holder.cluster(), holder.identity().name()),
                        keys.getPublic(),
                        until.isAfter(own.expiry()) ? own.expiry() : until)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                .addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(names.toArray(GeneralName[]::new)));
        SubjectKeyIdentifier issuerKey = SubjectKeyIdentifier.fromExtensions(issuer.getExtensions());
        if (issuerKey != null) {
            builder.addExtension(
                    Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(issuerKey.getKeyIdentifier()));
        }
        X509Certificate certificate = sign(builder, own.key);
        // Java drops all alternative names of a certificate if it cannot parse one of them.
        CertificateName.of(certificate);
        return new Pair(certificate, keys.getPrivate());
    }

    private static GeneralName hostName(String host) {
        String address = host.replaceAll("^\\[|(%[^\\]]*)?]?$", "");
        if (IPAddress.isValid(address)) {
            return new GeneralName(GeneralName.iPAddress, address);
        }
        String name = IDN.toASCII(host).replaceFirst("\\.$", "");
        if (!name.matches("(\\*\\.)?[\\w-]+(\\.[\\w-]+)*")) {
            throw new IllegalArgumentException(
                    "\"" + host + "\" is neither a host name nor an IP address; write it without a port");
        }
        return new GeneralName(GeneralName.dNSName, name);
    }

    private static X500Name name(String cluster, String common) {
        return new X500NameBuilder()
                .addRDN(BCStyle.O, cluster)
                .addRDN(BCStyle.CN, common.substring(0, Math.min(common.length(), MAX_COMMON_NAME)))
                .build();
    }

    private static X509v3CertificateBuilder builder(X500Name issuer, X500Name subject, PublicKey key, Instant until)
            throws GeneralSecurityException, IOException {
        BigInteger serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        return new JcaX509v3CertificateBuilder(
                        issuer, serial, Date.from(Instant.now().minus(BACKDATED)), Date.from(until), subject, key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException {
        String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> throw new IllegalArgumentException("the authority's key must be ECDSA or RSA");
        };
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }
}
