/** Configurations and their majorities, the incarnations of data directories, and offline recovery of a stopped node. */
@NullMarked
package io.balsa.internal.membership;

import org.jspecify.annotations.NullMarked;
