/** Repairs a damaged journal with entries from other members, and serves theirs. See docs/repair.md. Loop thread. */
@NullMarked
package io.balsa.internal.repair;

import org.jspecify.annotations.NullMarked;
