package io.balsa.simulator.machine;

/**
 * What happens to the pages that a failed sync did not write. Linux marks them clean, so no later sync writes them unless they are modified
 * again.
 */
public enum FailedSync {
    /** One of the others, at random; each page may also have been written earlier. */
    BY_CHANCE,
    /** They stay dirty and are written later, unlike on Linux. */
    DIRTY,
    /** They stay readable until a power cut. They may be evicted at any time, and are then read from the disk. */
    CLEAN,
    /** They are evicted at once. */
    DROPPED
}
