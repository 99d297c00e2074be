/**
 * Submits, retries and completes calls. A remote client and a node use the same code: callers write into the open batch, and the loop sends it to
 * the leader.
 */
@NullMarked
package io.balsa.internal.client;

import org.jspecify.annotations.NullMarked;
