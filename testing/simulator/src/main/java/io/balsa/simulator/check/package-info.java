/**
 * The invariants of {@code architecture/internals/invariants.md}, checked after every step of a simulation; start with
 * {@link io.balsa.simulator.check.Checkers}. A broken one is thrown as a {@link io.balsa.simulator.check.Violation}. Checkers are
 * incremental. They follow each node's journal, frames and clients, and trust these over the state that the node reports. They run on the
 * simulation's thread.
 */
@NullMarked
package io.balsa.simulator.check;

import org.jspecify.annotations.NullMarked;
