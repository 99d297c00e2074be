/** What a host and its client share: the queue of groups that have work, their inboxes, and the report of a host. */
@NullMarked
package io.balsa.internal.host;

import org.jspecify.annotations.NullMarked;
