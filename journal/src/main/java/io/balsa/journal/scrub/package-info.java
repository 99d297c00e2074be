/** Background reads that find damage on the disk: their settings, their pace, and file access past the page cache. */
@NullMarked
package io.balsa.journal.scrub;

import org.jspecify.annotations.NullMarked;
