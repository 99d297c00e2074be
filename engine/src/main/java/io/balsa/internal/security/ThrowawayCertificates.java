package io.balsa.internal.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;

/**
 * An authority for the warm-up, whose key is never stored. It encodes X.509 itself: the JDK has no API for issuing certificates, and the
 * engine does not depend on Bouncy Castle.
 */
public final class ThrowawayCertificates {
    private static final int BIT_STRING = 0x03;
    private static final int UTF8_STRING = 0x0c;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SET = 0x31;
    private static final int URI_NAME = 0x86;
    private static final int EXTENSIONS = 0xa3;

    private static final Der VERSION_3 = constant("a003020102");
    private static final Der ECDSA_WITH_SHA256 = constant("300a06082a8648ce3d040302");
    private static final Der COMMON_NAME = constant("0603550403");
    private static final Der SUBJECT_ALTERNATIVE_NAME = constant("0603551d11");
    /** The critical extension basicConstraints, with cA set. */
    private static final Der IS_AUTHORITY = constant("300f0603551d130101ff040530030101ff");

    private static final String AUTHORITY = "Balsa warm-up";
    private static final Duration VALIDITY = Duration.ofDays(1);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    private final KeyPair authority;
    private long serial;

    public ThrowawayCertificates() throws GeneralSecurityException {
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        authority = generator.generateKeyPair();
    }

    /** The authority's certificate, as PEM. */
    public String authority() throws GeneralSecurityException {
        return certificate(AUTHORITY, authority.getPublic(), IS_AUTHORITY);
    }

    /** A new certificate followed by its private key, as PEM. */
    public String issue(CertificateName holder) throws GeneralSecurityException {
        KeyPair keys = generator.generateKeyPair();
        Der names = Der.sequence(new Der(URI_NAME, holder.uri().getBytes(US_ASCII)));
        Der extension = Der.sequence(SUBJECT_ALTERNATIVE_NAME, new Der(Der.OCTET_STRING, names.encoded()));
        return certificate(holder.identity().name(), keys.getPublic(), extension)
                + pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    }

    private String certificate(String subject, PublicKey key, Der extension) throws GeneralSecurityException {
        Instant now = Instant.now();
        Der signed = Der.sequence(
                VERSION_3,
                new Der(Der.INTEGER, BigInteger.valueOf(++serial).toByteArray()),
                ECDSA_WITH_SHA256,
                name(AUTHORITY),
                Der.sequence(time(now.minus(VALIDITY)), time(now.plus(VALIDITY))),
                name(subject),
                Der.parse(key.getEncoded()),
                new Der(EXTENSIONS, Der.sequence(extension).encoded()));
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(authority.getPrivate());
        signer.update(signed.encoded());
        byte[] signature = signer.sign();
        // A bit string begins with the number of its unused bits.
        byte[] bits =
                ByteBuffer.allocate(1 + signature.length).put(1, signature).array();
        return pem(
                "CERTIFICATE",
                Der.sequence(signed, ECDSA_WITH_SHA256, new Der(BIT_STRING, bits))
                        .encoded());
    }

    private static Der name(String common) {
        Der attribute = Der.sequence(COMMON_NAME, new Der(UTF8_STRING, common.getBytes(US_ASCII)));
        return Der.sequence(new Der(SET, attribute.encoded()));
    }

    private static Der time(Instant instant) {
        return new Der(GENERALIZED_TIME, TIME.format(instant).getBytes(US_ASCII));
    }

    private static Der constant(String hex) {
        return Der.parse(HexFormat.of().parseHex(hex));
    }

    private static String pem(String type, byte[] bytes) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\n-----END " + type
                + "-----\n";
    }
}
