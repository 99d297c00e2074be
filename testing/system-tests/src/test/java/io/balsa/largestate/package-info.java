/** Large typed states in node processes. */
@NullMarked
package io.balsa.largestate;

import org.jspecify.annotations.NullMarked;
