/** A node as it runs: the engine, the store and the Redis server, started and closed together. Used by the command line. */
@NullMarked
package io.balsa.server.node;

import org.jspecify.annotations.NullMarked;
