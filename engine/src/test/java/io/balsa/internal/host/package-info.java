/** Hosts that a test turns. */
@NullMarked
package io.balsa.internal.host;

import org.jspecify.annotations.NullMarked;
