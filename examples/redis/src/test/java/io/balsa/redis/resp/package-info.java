/** Tests of the Redis protocol. */
@NullMarked
package io.balsa.redis.resp;

import org.jspecify.annotations.NullMarked;
