/** The client of a remote cluster: its event loop, its connection, and the search for the leader. */
@NullMarked
package io.balsa.internal.client.remote;

import org.jspecify.annotations.NullMarked;
