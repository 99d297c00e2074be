/** Tests of the Redis server on nodes that a test assembles itself. */
@NullMarked
package io.balsa.server.node;

import org.jspecify.annotations.NullMarked;
