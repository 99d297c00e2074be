/** Commands that throw and are rolled back, on real nodes and hosts. */
@NullMarked
package io.balsa.rollback;

import org.jspecify.annotations.NullMarked;
