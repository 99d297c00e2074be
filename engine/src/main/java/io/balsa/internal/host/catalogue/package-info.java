/** The replicated list of groups and their hosts, and the encoding of its calls. */
@NullMarked
package io.balsa.internal.host.catalogue;

import org.jspecify.annotations.NullMarked;
