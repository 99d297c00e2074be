/**
 * Snapshots of a node: taken of its state machine, restored at its start, sent to members whose log ended before the others' begins,
 * and fetched from them. Loop thread; what waits for the disk is done elsewhere.
 */
@NullMarked
package io.balsa.internal.snapshot;

import org.jspecify.annotations.NullMarked;
