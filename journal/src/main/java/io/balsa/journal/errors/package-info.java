/** How errors of the file system are described and logged. Imports nothing of Balsa. */
@NullMarked
package io.balsa.journal.errors;

import org.jspecify.annotations.NullMarked;
