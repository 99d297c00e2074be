package io.balsa.internal.security;

import io.balsa.spi.Loggers;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/**
 * Gets AES-GCM compiled early. The JDK uses the processor's AES and carry-less multiplication instructions only in code that C2 has compiled,
 * and is about 15 times slower until then. C2 selects methods by their number of calls, and a record of 16 KiB is one call, so under load
 * that takes many seconds. Many calls with one block each take a fraction of a second.
 */
public final class CipherWarmUp {
    /** C2's threshold is 5,000 calls, and rises with the length of its queue. */
    private static final int CALLS = 300_000;

    private static final int BLOCK_LENGTH = 16;
    private static final int KEY_LENGTH = 32;
    private static final AtomicBoolean HAS_STARTED = new AtomicBoolean();

    private CipherWarmUp() {}

    /** Starts it in the background, once in a process. */
    public static void start() {
        if (HAS_STARTED.compareAndSet(false, true)) {
            try {
                Thread.ofPlatform().daemon().name("balsa-cipher-warm-up").start(CipherWarmUp::run);
            } catch (OutOfMemoryError noThread) {
                // The next handshake tries again.
                HAS_STARTED.set(false);
            }
        }
    }

    /** Decryption uses the same counter mode and hash. The key protects nothing. */
    private static void run() {
        byte[] plain = new byte[BLOCK_LENGTH];
        byte[] encrypted = new byte[2 * BLOCK_LENGTH];
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(new byte[KEY_LENGTH], "AES"));
            for (int i = 0; i < CALLS; i++) {
                cipher.update(plain, 0, BLOCK_LENGTH, encrypted);
            }
        } catch (GeneralSecurityException e) {
            Loggers.getLogger("io.balsa.security").log(System.Logger.Level.DEBUG, "AES-GCM is not warmed up", e);
        }
    }
}
