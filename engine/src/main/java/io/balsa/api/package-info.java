/**
 * The interfaces and values that an application implements, calls or receives. Start with {@link io.balsa.api.StateMachine} and
 * {@link io.balsa.api.ReplicatedStateMachine}. Imports nothing else from Balsa, so a state machine depends only on this package and
 * Agrona's buffers.
 */
@NullMarked
package io.balsa.api;

import org.jspecify.annotations.NullMarked;
