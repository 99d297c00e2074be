/** The copy-on-write B+tree behind {@code Table}, with its views and the hash of its rows. */
@NullMarked
package io.balsa.typed.internal.table;

import org.jspecify.annotations.NullMarked;
