/** Starts local JVMs, for the demo, the chaos test and the benchmarks. */
@NullMarked
package io.balsa.cli.process;

import org.jspecify.annotations.NullMarked;
