/**
 * Draws the plan of a seed. Start from {@link io.balsa.simulator.generate.Generators}, which has the list of all generators.
 *
 * <p>Most plans damage or empty the disks of a minority only, always the same. A wiped node has forgotten its votes, so it must not come back as itself:
 * it stays away until all else is well.
 */
@NullMarked
package io.balsa.simulator.generate;

import org.jspecify.annotations.NullMarked;
