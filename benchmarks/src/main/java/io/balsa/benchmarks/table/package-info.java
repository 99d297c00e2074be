/** The typed layer's table beside other sorted maps. */
@NullMarked
package io.balsa.benchmarks.table;

import org.jspecify.annotations.NullMarked;
