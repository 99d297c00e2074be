/** Reads the feed of applied commands and manages its cursors, for nodes and clients. */
@NullMarked
package io.balsa.internal.client.feed;

import org.jspecify.annotations.NullMarked;
