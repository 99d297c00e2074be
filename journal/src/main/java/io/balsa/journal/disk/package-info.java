/** Keeps background work on the disk from delaying the journal's syncs, and links the system calls that Java lacks. */
@NullMarked
package io.balsa.journal.disk;

import org.jspecify.annotations.NullMarked;
