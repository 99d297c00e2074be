/**
 * The write-ahead log on disk; start with {@link io.balsa.journal.ChronicleJournal}. Implements the record format, chained checksums,
 * truncation, recovery, group commit and reads of old entries, on top of the internal interface {@code RecordStore}. Writes run on the
 * node's event loop, syncs on a platform thread, and reads on virtual threads.
 */
@NullMarked
package io.balsa.journal;

import org.jspecify.annotations.NullMarked;
