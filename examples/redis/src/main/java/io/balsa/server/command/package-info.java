/** The commands that run the key-value store: {@code node}, {@code host}, {@code demo} and {@code chaos}. */
@NullMarked
package io.balsa.server.command;

import org.jspecify.annotations.NullMarked;
