/** A ledger with millions of accounts on Balsa and on Aeron Cluster, with snapshots and a restart. */
@NullMarked
package io.balsa.benchmarks.ledger;

import org.jspecify.annotations.NullMarked;
