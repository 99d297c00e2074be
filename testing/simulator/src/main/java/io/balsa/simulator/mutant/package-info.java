/**
 * Deliberate mistakes in the engine and the journal, compiled in memory and loaded beside the real classes: to prove that checkers notice
 * them, and to look at what they do. Their files are in a checkout, so only who runs from one has any.
 */
@NullMarked
package io.balsa.simulator.mutant;

import org.jspecify.annotations.NullMarked;
