/** Tests of io.balsa.simulator.nemesis. */
@NullMarked
package io.balsa.simulator.plan;

import org.jspecify.annotations.NullMarked;
