/** The metrics of a node, as {@link io.balsa.RaftNode#metrics} returns them. Any thread may read them. */
@NullMarked
package io.balsa.metrics;

import org.jspecify.annotations.NullMarked;
