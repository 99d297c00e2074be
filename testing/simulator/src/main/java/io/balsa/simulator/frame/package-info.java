/**
 * Reads the frames that nodes and clients send each other. Nothing else of the simulator knows how a frame is laid out. Each
 * object belongs to one thread.
 */
@NullMarked
package io.balsa.simulator.frame;

import org.jspecify.annotations.NullMarked;
