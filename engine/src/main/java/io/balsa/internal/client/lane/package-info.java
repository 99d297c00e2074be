/** Brings requests to the leader. Each kind of call has a lane, which decides what it sends next, and what follows a refusal or a loss. */
@NullMarked
package io.balsa.internal.client.lane;

import org.jspecify.annotations.NullMarked;
