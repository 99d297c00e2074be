/**
 * Detects a replica whose state machine has diverged from the majority's, fences it, and has its state replaced (Rules 48 and 49).
 *
 * <p>Loop thread.
 */
@NullMarked
package io.balsa.internal.divergence;

import org.jspecify.annotations.NullMarked;
