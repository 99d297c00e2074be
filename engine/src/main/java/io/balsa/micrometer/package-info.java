/**
 * Exports the metrics of a node to Micrometer. The dependency is optional: add {@code io.micrometer:micrometer-core} to your program to use
 * this package.
 */
@NullMarked
package io.balsa.micrometer;

import org.jspecify.annotations.NullMarked;
