/**
 * One persistent data structure: a sequence that is searched, counted and changed anywhere in logarithmic time, and copied in no time.
 * It knows nothing of keys, values or commands. Imports nothing of the server.
 */
@NullMarked
package io.balsa.redis.tree;

import org.jspecify.annotations.NullMarked;
