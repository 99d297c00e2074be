/** Tests of io.balsa.simulator.run. */
@NullMarked
package io.balsa.simulator.run;

import org.jspecify.annotations.NullMarked;
