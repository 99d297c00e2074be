/**
 * The state machine as a node replicates it: the embedder's, and beside it what the engine keeps in the same log and the same snapshots.
 * Loop thread.
 */
@NullMarked
package io.balsa.internal.statemachine;

import org.jspecify.annotations.NullMarked;
