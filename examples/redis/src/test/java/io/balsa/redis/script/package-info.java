/** Tests of Lua as scripts use it. */
@NullMarked
package io.balsa.redis.script;

import org.jspecify.annotations.NullMarked;
