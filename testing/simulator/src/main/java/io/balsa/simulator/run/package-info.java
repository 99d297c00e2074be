/**
 * Plays a plan on one cluster: faults, constant conditions, healing and liveness. Start from {@link io.balsa.simulator.run.Run}. Runs are independent
 * of each other and may be on any thread.
 */
@NullMarked
package io.balsa.simulator.run;

import org.jspecify.annotations.NullMarked;
