package io.balsa.internal.platform;

import io.balsa.spi.CarrierSafeLogger;

/** Logs the 1st, the 10th, the 100th failure of a kind and so on: a log that is full of one failure hides the others. */
public final class FailureLog {
    private final System.Logger log;

    /** @param name of the logger */
    public FailureLog(String name) {
        log = new CarrierSafeLogger(name);
    }

    /** {@code number}: of failures of this kind, this one included. */
    public void failed(String what, long number, Throwable thrown) {
        if (isPowerOfTen(number)) {
            String line = what + " (failure number " + number + "; few of the later ones are logged): " + thrown;
            log.log(System.Logger.Level.WARNING, line, thrown);
        }
    }

    /** As {@link #failed}, without an exception. */
    public void warn(String what, long number) {
        if (isPowerOfTen(number)) {
            String line = what + " (occurrence number " + number + "; few of the later ones are logged)";
            log.log(System.Logger.Level.WARNING, line);
        }
    }

    private static boolean isPowerOfTen(long number) {
        long rest = number;
        while (rest % 10 == 0) {
            rest /= 10;
        }
        return rest == 1;
    }
}
