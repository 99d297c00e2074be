/** Hosts that a test turns. */
@NullMarked
package io.balsa.internal.host.client;

import org.jspecify.annotations.NullMarked;
