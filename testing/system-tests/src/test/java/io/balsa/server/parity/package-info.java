/** One suite of behaviour, run against a cluster of nodes and against a group on hosts. {@code docs/hosts/hosts.md} lists what differs. */
@NullMarked
package io.balsa.server.parity;

import org.jspecify.annotations.NullMarked;
