/** Tests of the key-value store. */
@NullMarked
package io.balsa.redis.store;

import org.jspecify.annotations.NullMarked;
