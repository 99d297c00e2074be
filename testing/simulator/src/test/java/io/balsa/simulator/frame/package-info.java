/** Tests of io.balsa.simulator.frame. */
@NullMarked
package io.balsa.simulator.frame;

import org.jspecify.annotations.NullMarked;
