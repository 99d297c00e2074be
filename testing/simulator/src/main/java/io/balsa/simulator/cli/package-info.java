/**
 * The command {@code balsa simulate}, which runs many plans on all cores or prints the events of one, and what {@code balsa visualize}
 * shares with it. Nothing else in the simulator may import it. Each run is on one thread.
 */
@NullMarked
package io.balsa.simulator.cli;

import org.jspecify.annotations.NullMarked;
