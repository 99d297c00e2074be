package io.balsa.simulator.schemas;

import io.balsa.api.StateMachineSchema;

/**
 * The schema of one release of an application.
 *
 * @param family releases of different families conflict, as after a rename without an alias
 * @param version it knows the commands from 1 to this number
 */
record Release(char family, int version, String text) implements StateMachineSchema {
    static final int NEWEST = 3;

    /** Version n takes n entries of the log. */
    private static final String PADDING = ".".repeat(1100);

    /** A node refuses to start or stops because of its release. */
    static final class MismatchException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        MismatchException(String message) {
            super(message);
        }
    }

    Release(char family, int version) {
        this(family, version, "" + family + version + PADDING.repeat(version - 1));
    }

    static Release parse(String text) {
        Release release = new Release(text.charAt(0), Math.max(1, text.charAt(1) - '0'));
        SchemaTruth.require(release.text().equals(text), "a schema of %d characters is garbled", text.length());
        return release;
    }

    @Override
    public void checkLog(String stored, boolean mayBeNewer) {
        Release other = parse(stored);
        if (other.family != family) {
            throw new MismatchException("conflicting schema");
        }
        if (other.version > version && !mayBeNewer) {
            throw new MismatchException("newer schema");
        }
    }

    @Override
    public Change changeFrom(String stored) {
        Release other = parse(stored);
        return other.family != family ? Change.REPLACES : other.version > version ? Change.NARROWS : Change.EXTENDS;
    }

    @Override
    public boolean isSuccessorOf(String other) {
        return changeFrom(other) == Change.EXTENDS;
    }

    /** All releases have the same type of state. */
    @Override
    public void checkSnapshot(String stored, boolean mayBeNewer) {
        parse(stored);
    }

    @Override
    public String toString() {
        return "" + family + version;
    }
}
