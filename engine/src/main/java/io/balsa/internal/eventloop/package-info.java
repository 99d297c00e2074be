/**
 * What turns a loop: a thread of its own or a caller that polls, when it sleeps, who wakes it, and how it ends. Knows nothing of
 * Raft.
 */
@NullMarked
package io.balsa.internal.eventloop;

import org.jspecify.annotations.NullMarked;
