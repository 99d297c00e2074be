package io.balsa.internal.membership;

/** What a recovery means for the members that it gives up (Rule 85). */
public enum Intent {
    /** They are lost. The new history stops any of them that runs again. */
    REPLACE,
    /** They may still serve, so the new history never contacts them. Their clients accept it. */
    UNCONFIRMED,
    /** As {@link #UNCONFIRMED}, but the history gets an origin of its own, which their clients refuse. */
    DRILL,
    /** As {@link #DRILL}, in a separate network: the survivor may also start at its former address. */
    FORCED_DRILL;

    public boolean isDrill() {
        return this == DRILL || this == FORCED_DRILL;
    }
}
