/** What the journal and transport modules provide to the warm-up. */
@NullMarked
package io.balsa.internal.warmup.provider;

import org.jspecify.annotations.NullMarked;
