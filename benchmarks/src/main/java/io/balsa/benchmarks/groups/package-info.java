/** Measures many groups in three host processes. */
@NullMarked
package io.balsa.benchmarks.groups;

import org.jspecify.annotations.NullMarked;
