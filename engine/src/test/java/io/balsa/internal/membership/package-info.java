/** Tests of members and majorities. */
@NullMarked
package io.balsa.internal.membership;

import org.jspecify.annotations.NullMarked;
