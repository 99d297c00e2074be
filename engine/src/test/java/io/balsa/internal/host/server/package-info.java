/** Hosts that a test turns. */
@NullMarked
package io.balsa.internal.host.server;

import org.jspecify.annotations.NullMarked;
