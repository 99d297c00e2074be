/**
 * Many Raft groups in one process. A {@link io.balsa.internal.host.server.Shard} turns their loops over one transport and one journal, and lets the
 * idle ones sleep. The shard and its groups run on one platform thread and never at the same time, but a group can be suspended in the
 * embedder's code while the others go on.
 */
@NullMarked
package io.balsa.internal.host.server;

import org.jspecify.annotations.NullMarked;
