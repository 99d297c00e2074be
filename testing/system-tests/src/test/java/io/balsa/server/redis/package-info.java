/** Tests of the Redis server that need other processes or reserved ports. */
@NullMarked
package io.balsa.server.redis;

import org.jspecify.annotations.NullMarked;
