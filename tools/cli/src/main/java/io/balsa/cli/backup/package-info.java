/** The continuous backup: reads the feeds of a running cluster into a backup directory. Used by the command line. */
@NullMarked
package io.balsa.cli.backup;

import org.jspecify.annotations.NullMarked;
