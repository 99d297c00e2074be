/** Events on real processes, with small disks and capped heaps. */
@NullMarked
package io.balsa.events;

import org.jspecify.annotations.NullMarked;
