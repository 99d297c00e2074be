/**
 * What the engine needs of the JVM and the machine: flags, memory, a processor of its own, interrupts put aside, and buffers that
 * check their bounds. Any thread.
 */
@NullMarked
package io.balsa.internal.platform;

import org.jspecify.annotations.NullMarked;
