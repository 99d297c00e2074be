@NullMarked
package io.balsa.journal.disk;

import org.jspecify.annotations.NullMarked;
