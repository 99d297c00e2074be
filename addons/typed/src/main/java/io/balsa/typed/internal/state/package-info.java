/** Walks over a typed state, independent of any codec: its hash, and the checks of its copies and snapshots. */
@NullMarked
package io.balsa.typed.internal.state;

import org.jspecify.annotations.NullMarked;
