/**
 * The service provider interfaces {@link io.balsa.spi.Journal}, {@link io.balsa.spi.Transport} and {@link io.balsa.spi.ClientTransport},
 * for applications that bring their own storage or network. Only the event loop calls their methods, unless a method says otherwise. A
 * <em>turn</em> is one iteration of that loop. {@code balsa.xml} is the SBE schema of entries and frames.
 */
@NullMarked
package io.balsa.spi;

import org.jspecify.annotations.NullMarked;
