package io.balsa.cli.doctor;

/**
 * What one check found.
 *
 * @param grade  how bad it is
 * @param what   was looked at
 * @param found  there
 * @param remedy what mends it; empty when nothing has to be
 */
public record Finding(Grade grade, String what, String found, String remedy) {
    /** How bad something is. */
    public enum Grade {
        /** Nothing has to be done. */
        OK,
        /** A node works, but will be slow or fragile. */
        WARN,
        /** A node will not start, or will stop. */
        FAIL
    }

    static Finding ok(String what, String found) {
        return new Finding(Grade.OK, what, found, "");
    }

    static Finding warn(String what, String found, String remedy) {
        return new Finding(Grade.WARN, what, found, remedy);
    }

    static Finding fail(String what, String found, String remedy) {
        return new Finding(Grade.FAIL, what, found, remedy);
    }
}
