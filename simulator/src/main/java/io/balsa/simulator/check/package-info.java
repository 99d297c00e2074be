/**
 * The invariants of {@code docs/invariants.md}, one class for each or for a part of one, checked after every step of a simulation: start
 * from {@link io.balsa.simulator.check.Checkers}. What is found is thrown as a {@link io.balsa.simulator.check.Violation}. Checkers
 * look only at what changed; they follow each node through its journal, its frames and its clients, and believe nothing that a
 * node says of itself where these tell more. One thread, the simulation's.
 */
@NullMarked
package io.balsa.simulator.check;

import org.jspecify.annotations.NullMarked;
