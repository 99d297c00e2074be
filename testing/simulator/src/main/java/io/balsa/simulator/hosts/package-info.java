/**
 * Simulates hosts that run many groups, most of them asleep. Start from {@link io.balsa.simulator.hosts.HostRun}. Runs are independent of each
 * other and may be on any thread.
 */
@NullMarked
package io.balsa.simulator.hosts;

import org.jspecify.annotations.NullMarked;
