/** Serves the feed of applied commands to readers in this process, to clients and to other members. */
@NullMarked
package io.balsa.internal.feed;

import org.jspecify.annotations.NullMarked;
