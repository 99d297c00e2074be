/** Runs throwaway clusters before a node or client starts, so that the JIT compiler has compiled its code. See docs/tuning.md#warm-up. */
@NullMarked
package io.balsa.internal.warmup;

import org.jspecify.annotations.NullMarked;
