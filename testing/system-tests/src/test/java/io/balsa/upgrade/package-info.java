/** The check behind {@code .ci/upgrade}: a rolling upgrade of real processes from another build of Balsa to this one. */
@NullMarked
package io.balsa.upgrade;

import org.jspecify.annotations.NullMarked;
