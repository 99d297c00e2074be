/** Offline tools that write the journal of a host. */
@NullMarked
package io.balsa.internal.host.restore;

import org.jspecify.annotations.NullMarked;
