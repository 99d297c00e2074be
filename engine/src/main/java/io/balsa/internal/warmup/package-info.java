/** Runs throwaway clusters before a node or client starts, so that the JIT compiler has compiled its code. See docs/warm-up.md. */
@NullMarked
package io.balsa.internal.warmup;

import org.jspecify.annotations.NullMarked;
