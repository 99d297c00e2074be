package io.balsa.simulator.machine;

/**
 * What a power cut does to data that was written but not synced. A disk writes each 512-byte sector atomically, and the journal relies on
 * that.
 */
public enum PageCache {
    /** Each sector is kept or lost at random, which can leave holes. File names may be lost too. */
    BY_CHANCE,
    /** All of it is lost. */
    LOST,
    /** Some sectors were written back from front to back: a record may be torn where sectors meet. */
    TORN,
    /** All of it had just been written back. */
    KEPT
}
