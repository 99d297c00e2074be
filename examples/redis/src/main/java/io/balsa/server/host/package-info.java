/** The process of {@code balsa host}: a host of many groups, each with a small key-value store. */
@NullMarked
package io.balsa.server.host;

import org.jspecify.annotations.NullMarked;
