/**
 * Raft as a function of events. Owns no thread, clock, socket, file, logger or source of randomness: time, messages,
 * commands and completions come in as calls from the loop thread, and what follows goes out through the ports of
 * {@code io.balsa.spi}. Imported by {@code io.balsa.internal} and, to observe it, by the simulator.
 *
 * <p>Numbers as in "Rule 7" are those of {@code architecture/internals/protocol.md}, which says what proves each rule.
 */
@NullMarked
package io.balsa.internal.core;

import org.jspecify.annotations.NullMarked;
