package io.balsa.core;

/**
 * Tells a leader when an entry {@code CLOCK_STEP} must precede the next one (Rule 77).
 *
 * @hidden Internal, not part of the API.
 */
public interface ClockSteps {
    /** The clocks were not stepped. */
    long NONE = -1;

    /**
     * The next entry gets this time, or that of the log if that is later.
     *
     * @return by how many milliseconds sessions are to age instead, or {@link #NONE}
     */
    long beforeEntry(long timeMs, boolean opensTerm);

    /** The step that {@link #beforeEntry} reported is in the log. */
    void onRecorded();
}
