/** Holds every name that users rely on against the list of released ones; here, because only the benchmarks see all modules. */
@NullMarked
package io.balsa.released;

import org.jspecify.annotations.NullMarked;
