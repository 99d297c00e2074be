/**
 * The production {@link io.balsa.journal.RecordStore}: Chronicle Queue for the writes, plain file channels for everything else. The only
 * package that sees {@code net.openhft}. Used by {@code io.balsa.journal}, and for its roll cycle by programs that read the files.
 */
@NullMarked
package io.balsa.journal.chronicle;

import org.jspecify.annotations.NullMarked;
