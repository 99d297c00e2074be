/** One journal and one sync for all groups of a host, on top of an ordinary journal. Described in {@code architecture/internals/host-journal.md}. */
@NullMarked
package io.balsa.internal.host.journal;

import org.jspecify.annotations.NullMarked;
