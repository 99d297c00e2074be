package io.balsa.internal.security;

import io.balsa.config.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The certificates and the private key of a PEM file. Text between blocks and blocks of other types are skipped. Every method throws
 * {@link IllegalArgumentException} with a message that continues the file's name, and never quotes the file.
 */
public final class Pem {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    /** What a block in ASCII becomes in a file that began in UTF-16 or UTF-32. */
    private static final Pattern MISREAD_BLOCK = Pattern.compile("\u2D2D|\uFFFD{80}");

    private static final String INCOMPLETE = "ends in the middle of a PEM block; write the whole file";
    private static final String CONVERT = "; convert it with: openssl pkcs8 -topk8 -v2 aes-256-cbc -in OLD -out NEW";

    // Object identifiers of RFC 8018, as the hexadecimal content of their DER encoding.
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final String HMAC_SHA1 = "2a864886f70d0207";
    private static final Map<String, String> DERIVATIONS = Map.ofEntries(
            Map.entry(HMAC_SHA1, "PBKDF2WithHmacSHA1"),
            Map.entry("2a864886f70d0208", "PBKDF2WithHmacSHA224"),
            Map.entry("2a864886f70d0209", "PBKDF2WithHmacSHA256"),
            Map.entry("2a864886f70d020a", "PBKDF2WithHmacSHA384"),
            Map.entry("2a864886f70d020b", "PBKDF2WithHmacSHA512"));
    private static final Map<String, Encryption> ENCRYPTIONS = Map.of(
            "608648016503040102", new Encryption("AES", 128),
            "608648016503040116", new Encryption("AES", 192),
            "60864801650304012a", new Encryption("AES", 256),
            "2a864886f70d0307", new Encryption("DESede", 192));

    private final List<Block> blocks = new ArrayList<>();

    private record Block(String type, String body) {
        byte[] bytes() {
            try {
                return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("has a damaged " + type + " block; write the file again", e);
            }
        }
    }

    private record Encryption(String algorithm, int keyBits) {}

    public Pem(byte[] file) {
        // A DER sequence with a long length, as PKCS#12 begins, is no text and has no blocks.
        boolean isDer = file.length > 1 && file[0] == 0x30 && (file[1] & 0xfc) == 0x80;
        String text = isDer ? "" : SavedText.decode(file);
        Matcher begin = BEGIN.matcher(text);
        int at = 0;
        while (begin.find(at)) {
            String endLine = "-----END " + begin.group(1) + "-----";
            int end = text.indexOf(endLine, begin.end());
            if (end < 0) {
                throw new IllegalArgumentException(INCOMPLETE);
            }
            blocks.add(new Block(begin.group(1), text.substring(begin.end(), end)));
            at = end + endLine.length();
        }
        if (at > 0 && MISREAD_BLOCK.matcher(text).find()) {
            throw new IllegalArgumentException("has parts in two encodings; save each as UTF-8, and join them again");
        }
        if (at > 0 && text.substring(at).strip().startsWith("-")) {
            throw new IllegalArgumentException(INCOMPLETE);
        }
    }

    boolean isEmpty() {
        return blocks.isEmpty();
    }

    /** At least one certificate, in the order of the file. */
    public List<X509Certificate> certificates() {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Block block : blocks) {
                if (block.type().equals("CERTIFICATE")) {
                    certificates.add(
                            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
                }
            }
        } catch (CertificateException e) {
            throw new IllegalArgumentException("has a certificate that cannot be parsed: " + e.getMessage(), e);
        }
        if (certificates.isEmpty()) {
            throw new IllegalArgumentException(
                    "has no BEGIN CERTIFICATE block; name a PEM file here, or a PKCS#12 file as key-store");
        }
        return certificates;
    }

    /** The only private key of the file, which must belong to this public key. */
    public PrivateKey privateKey(PublicKey owner, String password) {
        List<Block> keys = blocks.stream()
                .filter(block -> block.type().endsWith("PRIVATE KEY"))
                .toList();
        if (keys.size() != 1) {
            throw new IllegalArgumentException(
                    keys.isEmpty()
                            ? "has no PRIVATE KEY block; set key to the PEM file with the certificate's private key"
                            : "has " + keys.size() + " private keys; keep only the certificate's");
        }
        try {
            PrivateKey key = KeyFactory.getInstance(owner.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(pkcs8(keys.getFirst(), owner, password)));
            requirePair(key, owner);
            return key;
        } catch (GeneralSecurityException e) {
            throw mismatch(e);
        }
    }

    /** Checks that the keys belong together, by signing with one and verifying with the other. */
    static void requirePair(PrivateKey key, PublicKey owner) {
        try {
            Signature signature = Signature.getInstance(
                    switch (owner.getAlgorithm()) {
                        case "EC" -> "SHA256withECDSA";
                        case "RSA" -> "SHA256withRSA";
                        default -> owner.getAlgorithm();
                    });
            if (owner.getAlgorithm().equals("RSASSA-PSS")) {
                signature.setParameter(
                        owner.getParams() == null
                                ? new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 0, 1)
                                : owner.getParams());
            }
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(owner);
            if (!signature.verify(signed)) {
                throw new GeneralSecurityException("the signature does not match");
            }
        } catch (GeneralSecurityException e) {
            throw mismatch(e);
        }
    }

    private static IllegalArgumentException mismatch(GeneralSecurityException e) {
        return new IllegalArgumentException(
                e instanceof NoSuchAlgorithmException
                                || String.valueOf(e.getMessage()).contains("not supported")
                        ? "has a type of key that Java cannot use for TLS; use ECDSA P-256, P-384, Ed25519 or RSA"
                        : "has a private key that does not belong to the certificate; replace both together",
                e);
    }

    private static byte[] pkcs8(Block block, PublicKey owner, String password) {
        if (block.body().contains("Proc-Type:")) {
            throw new IllegalArgumentException("is encrypted in OpenSSL's traditional format" + CONVERT);
        }
        return switch (block.type()) {
            case "PRIVATE KEY" -> block.bytes();
            case "ENCRYPTED PRIVATE KEY" -> decrypt(block.bytes(), password);
            // PKCS#8 is such a key behind an algorithm identifier, which the public key has too.
            case "RSA PRIVATE KEY", "EC PRIVATE KEY" ->
                Der.sequence(
                                new Der(Der.INTEGER, new byte[1]),
                                Der.parse(owner.getEncoded()).get(0),
                                new Der(Der.OCTET_STRING, block.bytes()))
                        .encoded();
            default -> throw new IllegalArgumentException("has a key of the unknown type " + block.type() + CONVERT);
        };
    }

    private static byte[] decrypt(byte[] encrypted, String password) {
        if (password.isEmpty()) {
            throw new IllegalArgumentException("is encrypted; set password or password-file");
        }
        Der info = Der.parse(encrypted);
        try {
            Cipher cipher = info.get(0).get(0).hex().equals(PBES2)
                    ? pbes2(info.get(0).get(1), password)
                    : pbes1(new EncryptedPrivateKeyInfo(encrypted), password);
            return new EncryptedPrivateKeyInfo("AES", info.get(1).content())
                    .getKeySpec(cipher)
                    .getEncoded();
        } catch (NoSuchAlgorithmException | IOException e) {
            throw new IllegalArgumentException("is encrypted with an algorithm that Java lacks" + CONVERT, e);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot be decrypted; check password or password-file", e);
        }
    }

    private static Cipher pbes1(EncryptedPrivateKeyInfo info, String password) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(info.getAlgName());
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password.toCharArray())),
                info.getAlgParameters());
        return cipher;
    }

    /** The JDK's own parser of these parameters lacks triple DES, which {@code openssl req} uses by default before version 3.5. */
    private static Cipher pbes2(Der parameters, String password) throws GeneralSecurityException {
        Der derivation = parameters.get(0).get(1);
        Der last = derivation.elements().getLast();
        String function =
                DERIVATIONS.get(last.tag() == Der.SEQUENCE ? last.get(0).hex() : HMAC_SHA1);
        Encryption encryption = ENCRYPTIONS.get(parameters.get(1).get(0).hex());
        if (!parameters.get(0).get(0).hex().equals(PBKDF2) || function == null || encryption == null) {
            throw new NoSuchAlgorithmException("not PBKDF2 with AES or triple DES in CBC mode");
        }
        int iterations = new BigInteger(derivation.get(1).content()).intValue();
        PBEKeySpec spec =
                new PBEKeySpec(password.toCharArray(), derivation.get(0).content(), iterations, encryption.keyBits());
        byte[] key = SecretKeyFactory.getInstance(function).generateSecret(spec).getEncoded();
        Cipher cipher = Cipher.getInstance(encryption.algorithm() + "/CBC/PKCS5Padding");
        cipher.init(
                Cipher.DECRYPT_MODE,
                new SecretKeySpec(key, encryption.algorithm()),
                new IvParameterSpec(parameters.get(1).get(1).content()));
        return cipher;
    }
}
