/**
 * {@code Transport} and {@code ClientTransport} over Aeron UDP: pass {@code AeronTransport::open} to a node's builder, and
 * {@code AeronClientTransport::open} to a client's. Owns the Aeron client, the media driver (unless it is external), and their directory
 * and sockets. No other package uses Aeron.
 *
 * <p>Everything, including the embedded media driver, runs on the event loop that calls {@code poll} and {@code flush}. Only host names are
 * resolved elsewhere, on virtual threads.
 */
@NullMarked
package io.balsa.transport.aeron;

import org.jspecify.annotations.NullMarked;
