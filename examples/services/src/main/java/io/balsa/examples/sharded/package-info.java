/** A key-value store that is sharded by key over the groups of a {@code RaftHost}. */
package io.balsa.examples.sharded;
