/**
 * A typed layer over the byte API. A {@link io.balsa.typed.Protocol} names the types of a service, a
 * {@link io.balsa.typed.TypedStateMachine} implements it, and a {@link io.balsa.typed.TypedClient} calls it. This layer allocates for every
 * call; the byte API does not.
 */
@NullMarked
package io.balsa.typed;

import org.jspecify.annotations.NullMarked;
