/** Compiles the manual's examples and generates its references; here, because only the benchmarks see all modules. */
@NullMarked
package io.balsa.manual;

import org.jspecify.annotations.NullMarked;
