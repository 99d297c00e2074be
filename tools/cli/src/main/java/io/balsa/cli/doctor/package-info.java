/** What on this machine will hurt a node: each check looks at one thing, and says what mends it. */
@NullMarked
package io.balsa.cli.doctor;

import org.jspecify.annotations.NullMarked;
