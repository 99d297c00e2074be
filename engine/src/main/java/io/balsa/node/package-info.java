/** The counters of a node, and the exception that stops a node whose state machine threw. */
@NullMarked
package io.balsa.node;

import org.jspecify.annotations.NullMarked;
