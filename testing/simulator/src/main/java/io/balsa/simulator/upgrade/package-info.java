/** Tests a new release of a state machine against the one before it. */
@NullMarked
package io.balsa.simulator.upgrade;

import org.jspecify.annotations.NullMarked;
