/** Annotations that keep changed types compatible with stored commands and snapshots. They apply to the binary codec and to JSON. */
@NullMarked
package io.balsa.typed.annotation;

import org.jspecify.annotations.NullMarked;
