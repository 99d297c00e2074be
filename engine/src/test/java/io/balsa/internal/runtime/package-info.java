/** Tests of the loop of a node, whose parts are turned one after the other. */
@NullMarked
package io.balsa.internal.runtime;

import org.jspecify.annotations.NullMarked;
