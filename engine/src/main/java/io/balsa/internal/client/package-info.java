/** Queues calls and delivers their outcomes. A remote client and a node use the same code: callers write into the open batch, and the loop takes it. */
@NullMarked
package io.balsa.internal.client;

import org.jspecify.annotations.NullMarked;
