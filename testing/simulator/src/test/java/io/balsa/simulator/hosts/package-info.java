/** Tests of io.balsa.simulator.hosts. */
@NullMarked
package io.balsa.simulator.hosts;

import org.jspecify.annotations.NullMarked;
