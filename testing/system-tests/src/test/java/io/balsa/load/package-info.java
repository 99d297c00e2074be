/** Callers of different costs on real processes. */
@NullMarked
package io.balsa.load;

import org.jspecify.annotations.NullMarked;
