/** Tests of what is shipped: the tarball and the BOM. */
@NullMarked
package io.balsa.distribution;

import org.jspecify.annotations.NullMarked;
