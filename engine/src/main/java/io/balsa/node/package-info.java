/** The counters of a node, and the exception with which its state machine stops it. */
@NullMarked
package io.balsa.node;

import org.jspecify.annotations.NullMarked;
