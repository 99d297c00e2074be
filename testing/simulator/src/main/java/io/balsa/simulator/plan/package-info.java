/**
 * A plan as data: its parameters, its timed actions, their text form, and the shrinker. Start from {@link io.balsa.simulator.plan.Plan}. An action
 * works on a {@link io.balsa.simulator.plan.Stage}, which sees the simulation as an author of tests does.
 */
@NullMarked
package io.balsa.simulator.plan;

import org.jspecify.annotations.NullMarked;
