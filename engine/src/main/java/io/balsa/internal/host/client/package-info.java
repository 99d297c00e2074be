/** The client of many groups, with one thread and one link to each host. */
@NullMarked
package io.balsa.internal.host.client;

import org.jspecify.annotations.NullMarked;
