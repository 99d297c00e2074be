/** The session of a node or client: opens it, numbers its commands, and resolves their unknown outcomes. */
@NullMarked
package io.balsa.internal.client.session;

import org.jspecify.annotations.NullMarked;
