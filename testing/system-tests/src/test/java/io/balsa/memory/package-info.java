/** Members with a capped heap, under calls that would fill it. */
@NullMarked
package io.balsa.memory;

import org.jspecify.annotations.NullMarked;
