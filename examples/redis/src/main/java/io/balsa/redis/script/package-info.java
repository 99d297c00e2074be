/**
 * Lua 5.1 as Redis runs it. LuaJ compiles the source ({@code Compiler} is the only class that sees its values); the values, the instruction loop
 * and the libraries are here, because LuaJ's own give other results than Redis and cannot be bounded. A script reaches nothing but
 * {@link io.balsa.redis.script.Commands}, and all its work is charged to a {@link io.balsa.redis.script.Budget}. The package knows replies of the
 * Redis protocol, and nothing of the store. Imports {@code resp}; used by {@code redis}. A run belongs to its thread.
 */
@NullMarked
package io.balsa.redis.script;

import org.jspecify.annotations.NullMarked;
