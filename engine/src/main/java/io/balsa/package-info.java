/**
 * The entry points: {@link io.balsa.RaftNode} runs a member of the cluster, and {@link io.balsa.RaftClient} connects to a cluster from
 * another process.
 */
@NullMarked
package io.balsa;

import org.jspecify.annotations.NullMarked;
