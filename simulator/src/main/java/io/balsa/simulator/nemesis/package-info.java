/**
 * Trouble for a simulated cluster: plans of actions, drawn from a seed or written as text. Start from
 * {@link io.balsa.simulator.nemesis.Nemesis}. Sees the simulation as an author of tests does.
 *
 * <p>What damages a disk or empties it hits a minority of the nodes, always the same. A damaged node may refuse to start and then counts
 * as lost. A wiped one has forgotten its votes, so it must not come back as itself: it stays away until all else is well.
 */
@NullMarked
package io.balsa.simulator.nemesis;

import org.jspecify.annotations.NullMarked;
