/** Issues certificates for {@code balsa cert} and the demo. The only package that uses Bouncy Castle, for the encoding; the JDK signs. */
@NullMarked
package io.balsa.cli.cert;

import org.jspecify.annotations.NullMarked;
