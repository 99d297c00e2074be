/** The check behind {@code .ci/soak}: a secure deployment in network namespaces, under faults for a long time. */
@NullMarked
package io.balsa.soak;

import org.jspecify.annotations.NullMarked;
