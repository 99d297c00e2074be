/** What on this machine will hurt a node: each check looks at one thing, and says what mends it. */
@NullMarked
package io.balsa.server.doctor;

import org.jspecify.annotations.NullMarked;
