/**
 * The floor: replication with the batch as its unit, over the same Aeron UDP as Balsa, with a fixed leader and without fault handling. It
 * shows what is left when only bytes and system calls cost time.
 *
 * <p>A batch costs one header, one checksum on the client and on each node, one copy into each node's tail, one journal write and one
 * retained reply. A command costs the client's copy, a call of the state machine on each node, and its result.
 */
@NullMarked
package io.balsa.benchmarks.peer.floor;

import org.jspecify.annotations.NullMarked;
