package io.balsa.redis;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The two forms in which a password is stored. A <i>digest</i> is Redis's form: the SHA-256 of the password in hexadecimal. The salted
 * form is {@code pbkdf2-sha256$ITERATIONS$SALT$HASH}, where the input of PBKDF2 is the digest. That makes passwords binary-safe, and lets
 * a client remove a salted password by its digest.
 */
final class PasswordHash {
    /** Limits the time that checking one password can take. */
    static final int MAX_ITERATIONS = 10_000_000;

    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern SALTED =
            Pattern.compile("pbkdf2-sha256\\$([1-9][0-9]{0,7})\\$([0-9a-f]{32})\\$[0-9a-f]{64}");
    private static final int SALT_BYTES = 16;
    private static final int HASH_BITS = 256;
    private static final HexFormat HEX = HexFormat.of();

    /** The parameters of a salted hash. @param salt in hexadecimal */
    record Salt(int iterations, String salt) {
        static Salt random(int iterations) {
            byte[] bytes = new byte[SALT_BYTES];
            new SecureRandom().nextBytes(bytes);
            return new Salt(iterations, HEX.formatHex(bytes));
        }

        /** Slow by design. */
        String hash(String digest) {
            PBEKeySpec spec = new PBEKeySpec(digest.toCharArray(), HEX.parseHex(salt), iterations, HASH_BITS);
            try {
                byte[] hash = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                        .generateSecret(spec)
                        .getEncoded();
                return "pbkdf2-sha256$" + iterations + "$" + salt + "$" + HEX.formatHex(hash);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JVM lacks PBKDF2WithHmacSHA256", e);
            }
        }
    }

    private PasswordHash() {}

    static String digest(byte[] password) {
        try {
            return HEX.formatHex(MessageDigest.getInstance("SHA-256").digest(password));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM lacks SHA-256", e);
        }
    }

    static boolean isDigest(String hash) {
        return DIGEST.matcher(hash).matches();
    }

    /** Null unless the hash has the salted form. */
    static @Nullable Salt saltOf(String hash) {
        Matcher parts = SALTED.matcher(hash);
        if (!parts.matches()) {
            return null;
        }
        int iterations = Integer.parseInt(parts.group(1));
        return iterations > MAX_ITERATIONS ? null : new Salt(iterations, parts.group(2));
    }
}
